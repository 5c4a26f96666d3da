/**
 * Acknowledgements that the client does not wait for, and the guard that keeps a message in place
 * when its dead-letter queue refuses the copy.
 */
@Internal
package io.levee.activemq.ack;

import io.levee.store.Internal;
