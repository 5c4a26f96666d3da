/**
 * Converts ActiveMQ's messages, subscriptions, scheduled payloads and XIDs to their stored form and
 * back. The OpenWire encoding on disk is defined here.
 */
@Internal
package io.levee.activemq.schema.codec;

import io.levee.store.Internal;
