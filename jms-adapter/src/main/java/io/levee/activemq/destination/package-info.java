/**
 * What queue and topic stores share. Start at {@code SendPath} to follow a send, and at {@code
 * AckPath} to follow an acknowledgement.
 */
@Internal
package io.levee.activemq.destination;

import io.levee.store.Internal;
