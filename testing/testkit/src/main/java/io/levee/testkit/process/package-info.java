/**
 * Starts and ends the child processes of tests, campaigns and benchmarks, and reserves and relays
 * their ports. Uses only the JDK, so that a campaign can run it with any build of the store.
 */
@Internal
package io.levee.testkit.process;

import io.levee.store.Internal;
