/**
 * Applies an operator's commands and JMX operations to a running broker, so that its cursors and
 * counters follow.
 */
@Internal
package io.levee.activemq.edit;

import io.levee.store.Internal;
