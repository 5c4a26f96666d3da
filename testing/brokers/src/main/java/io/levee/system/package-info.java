/**
 * What system tests, fault campaigns and benchmarks run on: a {@link io.levee.system.TestBroker},
 * and a {@link io.levee.system.TestCluster} of them. By default all listen on loopback. They hold
 * no client workload.
 */
@Internal
package io.levee.system;

import io.levee.store.Internal;
