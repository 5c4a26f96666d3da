/**
 * Opens, reopens and closes the store with the broker, and tells the broker when the store fails.
 */
@Internal
package io.levee.activemq.lifecycle;

import io.levee.store.Internal;
