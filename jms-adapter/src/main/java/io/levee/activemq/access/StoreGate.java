package io.levee.activemq.access;

import io.levee.engine.EngineException;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.damage.DamagedRecords.Damaged;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.activemq.broker.SuppressReplyException;
import org.slf4j.Logger;

/**
 * The open store as the broker's stores reach it. Every call of the store goes through here, so
 * that its one exception becomes the {@link IOException} that a broker understands, and so that a
 * store that failed is reported to the broker once at the place where it is noticed.
 */
public final class StoreGate implements StoreAccess, AutoCloseable {

  /** Opens the store again. */
  public interface Reopening {
    MessageStore open() throws IOException;
  }

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final Consumer<IOException> whenFailed;
  private final boolean skipDamaged;
  private final PausedDestinations pauses;
  private final RemovalLocks removalLocks = new RemovalLocks();
  private volatile MessageStore store;
  private volatile Optional<StoreMetrics> beforeResuming = Optional.empty();
  private Consumer<MessageStore> whenOpened = opened -> {};
  private volatile boolean reopens;
  private volatile boolean closed;

  /** A gate for a tool, to which a damaged message is a failure like any other. */
  public StoreGate(MessageStore store, Consumer<IOException> whenFailed) {
    this(store, whenFailed, false, null);
  }

  /**
   * A gate before {@code store}.
   *
   * @param whenFailed hears of what does not go away by itself
   * @param skipDamaged whether a message that cannot be read is skipped
   * @param layout null if a damaged message is not to pause its destination
   */
  public StoreGate(
      MessageStore store,
      Consumer<IOException> whenFailed,
      boolean skipDamaged,
      PausedDestinations.Layout layout) {
    this.pauses = layout == null ? null : new PausedDestinations(layout, this::unguarded);
    this.store = store;
    this.whenFailed = whenFailed;
    this.skipDamaged = skipDamaged;
  }

  @Override
  public <T> T call(Function<MessageStore, T> operation) throws IOException {
    try {
      return operation.apply(store);
    } catch (StoreException e) {
      throw translated(e);
    }
  }

  public RemovalLocks removalLocks() {
    return removalLocks;
  }

  /** Null for a tool. */
  public PausedDestinations pauses() {
    return pauses;
  }

  /** The messages that the store still counts for a destination although they are set aside. */
  public List<Position> setAsideIn(int destinationId) throws IOException {
    try {
      return records().map(records -> records.setAsideIn(destinationId)).orElse(List.of());
    } catch (EngineException e) {
      throw translated(EngineErrors.of(e));
    }
  }

  private Optional<DamagedRecords> records() {
    return pauses == null ? Optional.empty() : pauses.records();
  }

  /** The store itself, for a reader whose failures must not stop the broker. */
  public MessageStore unguarded() {
    return store;
  }

  /**
   * Reports a failed store to the broker, without disk access.
   *
   * @throws SuppressReplyException if the broker's handler closes the connectors in response
   */
  public void reportIfFailed() {
    try {
      run(open -> open.begin().rollback());
    } catch (IOException e) {
      LOG.debug("The store is closed, or the broker ignores its failure", e);
    }
  }

  /** The figures of the store; empty for one that is closed, or whose disk has dropped out. */
  public Optional<StoreStatus> status() {
    try {
      return Optional.of(store.status());
    } catch (StoreException e) {
      return Optional.empty();
    }
  }

  /**
   * What the store has measured; empty for one that is closed. Of one that has failed and does not
   * open again yet it is the last that there was, with the failure.
   */
  public Optional<StoreMetrics> metrics() {
    try {
      return Optional.of(store.metrics());
    } catch (StoreException e) {
      return beforeResuming;
    }
  }

  /**
   * Reports that the message at {@code position}, which {@code message} describes, cannot be
   * converted. It stays where it is. Returns if it is to be skipped.
   *
   * @throws DamagedMessageException if only this message is affected
   */
  public void unreadable(Position position, String message, Exception cause) throws IOException {
    if (cause instanceof SuppressReplyException suppressed) {
      throw suppressed;
    }
    if (cause instanceof IOException failure
        && cause.getCause() instanceof StoreException e
        && e.code() != Code.CORRUPT) {
      throw failure;
    }
    if (skipDamaged) {
      LOG.error("Skipping the unreadable message at {}. It remains in the store.", message, cause);
      return;
    }
    if (cause.getCause() instanceof StoreException damage) {
      throw translated(damage);
    }
    throw pause(records -> Optional.of(Damaged.undecodable(position)), cause)
        .map(IOException.class::cast)
        .orElseGet(() -> new IOException("Cannot decode the message at " + message, cause));
  }

  private Optional<DamagedMessageException> pause(
      Function<DamagedRecords, Optional<Damaged>> damaged, Exception cause) {
    try {
      store
          .begin()
          .rollback(); // a node that can heal has ended its leadership, and its broker steps down
      return records().flatMap(damaged).flatMap(found -> pauses.report(found, cause));
    } catch (StoreException | EngineException e) {
      cause.addSuppressed(e);
      return Optional.empty();
    }
  }

  /**
   * Opens a store that has failed again, so that what is on disk counts. One that works stays open,
   * and one that another process has taken over stays closed.
   */
  public synchronized void resume(Reopening reopening) throws IOException {
    if (!closed && hasFailed()) {
      beforeResuming = metrics();
      store.close();
      store = reopening.open();
      whenOpened.accept(store);
      beforeResuming = Optional.empty();
    }
  }

  /** Sets whether the broker calls {@link #resume} after a failure. */
  public void setReopens(boolean reopens) {
    this.reopens = reopens;
  }

  /** Whether {@code failure} came from a failed store that the broker will reopen. */
  public boolean endsWithReopening(Exception failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof StoreException e) {
        return reopens && !closed && e.category() == Category.FATAL;
      }
    }
    return false;
  }

  /** Passes the store to {@code action}, and again whenever {@link #resume} has reopened it. */
  public synchronized void forEachOpening(Consumer<MessageStore> action) {
    whenOpened = action;
    action.accept(store);
  }

  private boolean hasFailed() throws IOException {
    try {
      store.flush();
      return false;
    } catch (StoreException e) {
      if (e.code() == Code.TAKEN_OVER) {
        throw new IOException(e.getMessage(), e);
      }
      return e.category() == Category.FATAL;
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (pauses != null) {
      pauses.close();
    }
    beforeResuming = Optional.empty();
    store.close();
  }

  /** What the broker is told of {@code e}; a failure that lasts is reported to it, too. */
  public IOException translated(StoreException e) {
    Optional<DamagedMessageException> paused =
        e.code() == Code.CORRUPT ? pause(records -> records.causeOf(e), e) : Optional.empty();
    if (paused.isPresent()) {
      return paused.get();
    }
    // After a stop everything is refused; the broker that stopped us need not hear of it again.
    // Damage beyond one message does not go away by itself, and no command sets it aside.
    boolean lasts = e.category() == Category.FATAL || (e.code() == Code.CORRUPT && !skipDamaged);
    if (!lasts || e.code() == Code.STORE_CLOSED) {
      return new IOException(e.getMessage(), e);
    }
    // The text of the cause stays out: the broker's handler ignores a failure that speaks of a lack
    // of space, and this one does not go away by itself.
    String remedy = e.code() == Code.CORRUPT ? "run 'levee repair'" : "restart the broker";
    IOException failure =
        new IOException(
            "The store has failed (%s). See the log, then %s.".formatted(e.code(), remedy), e);
    whenFailed.accept(failure);
    return e.code() == Code.CORRUPT ? new IOException(e.getMessage(), e) : failure;
  }
}
