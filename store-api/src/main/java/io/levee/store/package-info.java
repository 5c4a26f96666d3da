/**
 * The public API of the store: destinations, transactions, paged reads, dead-letter channels,
 * durable subscriptions, collections and XA branches. Start with {@link
 * io.levee.store.MessageStore}.
 *
 * <p>This package defines the contract only. It does not depend on a storage format, a storage
 * library or a broker.
 */
package io.levee.store;
