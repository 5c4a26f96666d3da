/**
 * What queue and topic stores share: adding, finding, updating and removing the messages of one
 * destination, and its statistics.
 */
@Internal
package io.levee.activemq.destination;

import io.levee.store.Internal;
