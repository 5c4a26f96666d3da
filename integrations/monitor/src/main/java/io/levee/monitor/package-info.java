/** Serves a broker's health probes and Prometheus metrics over HTTP. */
@Internal
package io.levee.monitor;

import io.levee.store.Internal;
