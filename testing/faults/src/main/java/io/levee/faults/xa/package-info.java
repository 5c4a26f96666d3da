/**
 * XA crash tests. Child processes halt at each step of two-phase commit and of recovery. The parent
 * then compares both resources and the coordinator's log with the outcomes that clients saw. {@code
 * levee perf xa-crashes} runs them.
 */
package io.levee.faults.xa;
