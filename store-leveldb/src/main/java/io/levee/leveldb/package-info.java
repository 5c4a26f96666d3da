/**
 * The message store on LevelDB. Open one with {@link io.levee.leveldb.LevelDbMessageStore},
 * configure it with {@link io.levee.leveldb.StoreOptions}, and verify a closed one with {@link
 * io.levee.leveldb.StoreCheck}.
 *
 * <p>The store does not depend on JMS or on any broker.
 */
package io.levee.leveldb;
