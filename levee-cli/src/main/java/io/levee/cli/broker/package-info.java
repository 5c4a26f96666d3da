/** {@code levee broker}: runs an ActiveMQ broker on a Levee store. */
@Internal
package io.levee.cli.broker;

import io.levee.store.Internal;
