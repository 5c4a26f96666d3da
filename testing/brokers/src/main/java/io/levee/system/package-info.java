/**
 * What a system test runs on: a {@link io.levee.system.TestBroker}, a {@link
 * io.levee.system.TestCluster} of them, and a TCP {@link io.levee.system.Relay}. All listen on
 * loopback. They hold no client workload and no check.
 */
@Internal
package io.levee.system;

import io.levee.store.Internal;
