/**
 * Runs a campaign: a topology under workloads, with faults in each round and checks after it. It
 * knows no particular one of them. {@code testing/faults/README.md} shows how to add one.
 */
package io.levee.faults.harness;
