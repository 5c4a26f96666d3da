package io.levee.activemq.failover;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.registry.StoreHandle;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.command.ConnectionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command number up to which a client's XA branches must not be rebuilt from a replay. A replay
 * can be complete although its branch has committed, or has a part on another connection.
 *
 * <p>The number is stored as a producer's last sequence, so it survives a restart and fails over,
 * and the store evicts it like any other producer. Thread-safe.
 */
final class ReplayFence {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final StoreHandle handle;
  private final ConnectionId connection;
  private final Bytes name;
  private final OptionalLong inherited;
  private OptionalLong current;

  ReplayFence(StoreHandle handle, ConnectionId connection, boolean reconnect) throws IOException {
    this.handle = handle;
    this.connection = connection;
    name = Bytes.utf8("xa-fence:" + connection);
    inherited =
        reconnect ? handle.ask(store -> store.lastProducerSequence(name)) : OptionalLong.empty();
    current = inherited;
  }

  /** Whether an earlier connection of the client has used XA on this store. */
  boolean exists() {
    return inherited.isPresent();
  }

  /** Whether an earlier connection fenced the branch that command {@code begin} started. */
  boolean covers(int begin) {
    return inherited.stream().anyMatch(fence -> CommandNumbers.unwrap(begin, fence) <= fence);
  }

  /** Makes the fence exist for the next connection, just before the client's first branch. */
  void create(int begin) {
    if (isUnset()) {
      raiseAsync(begin - 1);
    }
  }

  private synchronized boolean isUnset() {
    return current.isEmpty();
  }

  /** Does not wait: the branch's outcome is written later, and syncs the fence with it. */
  void raiseAsync(int begin) {
    try {
      CompletableFuture<Receipt> unused =
          handle
              .ask(store -> raising(store, begin).commitAsync(CommitDurability.BUFFERED))
              .whenComplete((receipt, failure) -> warnOf(failure));
    } catch (IOException e) {
      warnOf(e); // must not replace the result of a prepare
    }
  }

  private void warnOf(Throwable failure) {
    if (failure != null) {
      LOG.warn("Cannot record an XA branch of connection {}", connection, failure);
    }
  }

  void raise(int begin) throws IOException {
    handle.gate().tell(store -> raising(store, begin).commit(CommitDurability.SYNC));
  }

  private synchronized StoreTransaction raising(MessageStore store, int begin) {
    long fence = current.orElse(Integer.toUnsignedLong(begin));
    current = OptionalLong.of(Math.max(fence, CommandNumbers.unwrap(begin, fence)));
    StoreTransaction transaction = store.begin();
    transaction.remember(new MessageIdentity(name, current.getAsLong()));
    return transaction;
  }
}
