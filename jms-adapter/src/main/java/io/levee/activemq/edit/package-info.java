/** Applies an operator's edits to a running broker, so that its cursors and counters follow. */
@Internal
package io.levee.activemq.edit;

import io.levee.store.Internal;
