package io.levee.perf.baseline;

/** One metric of one workload on one build, with a value for each round. */
record Series(Side side, Workload workload, Metric metric) {}
