/**
 * Collects the sends, acknowledgements and scheduled jobs of a JMS transaction and commits them as
 * one store transaction. A prepared transaction passes to {@code xa}.
 */
@Internal
package io.levee.activemq.transaction;

import io.levee.store.Internal;
