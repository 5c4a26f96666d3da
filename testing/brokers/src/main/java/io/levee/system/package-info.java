/**
 * What system tests, fault campaigns and benchmarks run on: a {@link io.levee.system.TestBroker}, a
 * {@link io.levee.system.TestCluster} of them, and a TCP {@link io.levee.system.Relay}. By default
 * all listen on loopback. They hold no client workload.
 */
@Internal
package io.levee.system;

import io.levee.store.Internal;
