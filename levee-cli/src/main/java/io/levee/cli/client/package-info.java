/** {@code levee send} and {@code levee receive}: JMS clients of a running broker. */
@Internal
package io.levee.cli.client;

import io.levee.store.Internal;
