/** A queue in the running broker, and how it is browsed ({@code Browsers}). */
@Internal
package io.levee.activemq.queue;

import io.levee.store.Internal;
