/** {@code levee send}, {@code resend} and {@code receive}: JMS clients of a running broker. */
@Internal
package io.levee.cli.client;

import io.levee.store.Internal;
