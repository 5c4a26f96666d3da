/**
 * The differential test of load. {@link Generator} draws a {@link Scenario}, a {@link Run} executes
 * it on a forked broker with a small heap, and {@link Comparison} reports each work item on which
 * KahaDB did better than Levee.
 */
package io.levee.load;
