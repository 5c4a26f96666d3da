package io.levee.activemq.failover;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.store.Receipt;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.command.ConnectionId;
import org.slf4j.Logger;

/**
 * The command number up to which a client's XA branches must not be rebuilt from a replay. A replay
 * can be complete although its branch has committed, was resumed, or has a part on another
 * connection.
 *
 * <p>Thread-safe. Writes are submitted under the lock, so the stored number never falls.
 */
final class ReplayFence {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private interface AsyncWrite {
    CompletableFuture<Receipt> submit() throws IOException;
  }

  private final FenceTable table;
  private final ConnectionId connection;
  private final OptionalLong inherited;
  private final AtomicBoolean warned = new AtomicBoolean();
  private OptionalLong current;

  ReplayFence(FenceTable table, ConnectionId connection, boolean reconnect) throws IOException {
    this.table = table;
    this.connection = connection;
    inherited = reconnect ? table.read(connection) : OptionalLong.empty();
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
  synchronized void create(int begin) {
    if (current.isEmpty()) {
      long number = advance(begin - 1);
      submit(() -> {
        table.makeRoom();
        return table.writeAsync(connection, number);
      });
    }
  }

  /** Does not wait: the branch's outcome is written later, and syncs the fence with it. */
  synchronized void raiseAsync(int begin) {
    submit(() -> table.writeAsync(connection, advance(begin)));
  }

  synchronized void raise(int begin) throws IOException {
    table.write(connection, advance(begin));
  }

  /** Called when the client closes its connection. */
  synchronized void delete() {
    if (current.isPresent()) {
      submit(() -> table.deleteAsync(connection));
    }
  }

  private long advance(int begin) {
    long fence = current.orElse(Integer.toUnsignedLong(begin));
    current = OptionalLong.of(Math.max(fence, CommandNumbers.unwrap(begin, fence)));
    return current.getAsLong();
  }

  private void submit(AsyncWrite write) {
    try {
      var _ = write.submit().whenComplete((receipt, failure) -> warnOf(failure));
    } catch (IOException e) {
      warnOf(e); // must not replace the result of a prepare
    }
  }

  private void warnOf(Throwable failure) {
    if (failure != null && !warned.getAndSet(true)) {
      LOG.warn("Cannot update the XA replay fence of connection {}", connection, failure);
    }
  }
}
