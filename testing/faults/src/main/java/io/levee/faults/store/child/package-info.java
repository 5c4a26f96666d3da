/**
 * The child processes that several campaigns share, and their events. {@code WorkloadMain} commits
 * and meets the fault, and {@code InspectorMain} opens what is left.
 */
package io.levee.faults.store.child;
