/**
 * All reflective access to ActiveMQ. The adapter checks at its start that it supports the version,
 * and that the private members which it uses exist.
 */
@Internal
package io.levee.activemq.reflect;

import io.levee.store.Internal;
