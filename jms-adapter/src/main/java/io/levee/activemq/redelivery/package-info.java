/**
 * Delivery counts that survive a restart, and messages that kill their consumer. {@code
 * Redeliveries} follows each consumer with a {@code Receiver}, which records its dispatches in the
 * {@code DeliveryLedger} of the queue or subscription. {@code Isolation} finds a killer.
 */
@Internal
package io.levee.activemq.redelivery;

import io.levee.store.Internal;
