/** Mutual TLS for the connections of nodes and admin clients, and the rule for plaintext. */
@Internal
package io.levee.ratis.security;

import io.levee.store.Internal;
