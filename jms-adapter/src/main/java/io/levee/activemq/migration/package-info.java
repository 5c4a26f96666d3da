/**
 * Copies queues, durable subscriptions and scheduled messages from KahaDB, mKahaDB or a JDBC store
 * into a new store ({@code copyFrom}), and retires the old store.
 *
 * <p>The jars of KahaDB and of the JDBC store are optional at run time. Only {@code JdbcSource},
 * {@code JdbcLock} and {@code JdbcReader} use their classes.
 */
@Internal
package io.levee.activemq.migration;

import io.levee.store.Internal;
