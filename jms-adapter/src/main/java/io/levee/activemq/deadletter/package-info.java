/**
 * Replaces a message that the broker gives up by its dead letter, or by the redelivery plug-in's
 * job, in one commit. Start at {@code DeadLetters}, which runs above the plug-ins and claims the
 * {@code StoredOriginal}. Below them, {@code DeadLetterAddresses} builds the letter. The
 * destinations add it to the commit, which is a {@code DeadLetterSends}. If the store refuses that,
 * {@code RefusedDeadLetters} tries again.
 */
@Internal
package io.levee.activemq.deadletter;

import io.levee.store.Internal;
