package io.levee.activemq.access;

import io.levee.engine.EngineException;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.damage.DamagedRecords.Damaged;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The damaged messages at which the broker's readers have stopped. Each is logged once, and then
 * looked at every second, because many things end a pause: {@code levee skip}, a purge, retention,
 * the removal of the destination, or a disk that reads again. Thread-safe.
 */
public final class PausedDestinations {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  /**
   * What the reports need to know.
   *
   * @param directory the store's, for the command that ends a pause
   * @param schedulerOf the scheduler whose jobs a collection holds, if any
   */
  public record Layout(Path directory, Function<String, Optional<String>> schedulerOf) {}

  private final Layout layout;
  private final Supplier<MessageStore> store;
  private final Map<Bytes, Pause> pauses = new ConcurrentHashMap<>();
  private final Set<Bytes> logged = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(
          0,
          Thread.ofPlatform().daemon().name("levee-paused-destinations").factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  PausedDestinations(Layout layout, Supplier<MessageStore> store) {
    this.layout = layout;
    this.store = store;
    timer.setKeepAliveTime(5, TimeUnit.SECONDS);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** One damaged message, and the readers that wait for it. */
  final class Pause {
    private final Damaged damaged;
    private final String destination;
    private final String report;
    private final Set<ReadPause> readers = Collections.newSetFromMap(new WeakHashMap<>());
    private boolean ended;

    private Pause(Damaged damaged, String destination, String report) {
      this.damaged = damaged;
      this.destination = destination;
      this.report = report;
    }

    Damaged damaged() {
      return damaged;
    }

    synchronized void add(ReadPause reader) {
      if (ended) {
        timer.execute(reader::end);
      } else {
        readers.add(reader);
      }
    }

    private synchronized List<ReadPause> end() {
      ended = true;
      return List.copyOf(readers);
    }
  }

  /** The addresses of the destinations, log topics and schedulers that have such a message. */
  public SortedSet<String> addresses() {
    SortedSet<String> addresses = new TreeSet<>();
    pauses.values().forEach(pause -> addresses.add(pause.destination));
    return addresses;
  }

  /** Empty for a store of another kind. */
  Optional<DamagedRecords> records() {
    return store.get() instanceof LevelDbMessageStore own
        ? Optional.of(own.damagedRecords())
        : Optional.empty();
  }

  /** Reports {@code damaged}, unless it is a record without which the broker cannot work. */
  Optional<DamagedMessageException> report(Damaged damaged, Exception cause) {
    Pause known = pauses.get(damaged.key());
    return Optional.ofNullable(known)
        .or(() -> begin(damaged, cause))
        .map(pause -> new DamagedMessageException(pause.report, cause, pause));
  }

  private Optional<Pause> begin(Damaged damaged, Exception cause) {
    DamagedRecords records = records().orElseThrow();
    Optional<String> owner = records.ownerOf(damaged);
    Optional<String> address = address(damaged, owner);
    if (address.isEmpty()) {
      return Optional.empty();
    }
    String directory = PlainText.quote(layout.directory().toAbsolutePath().toString());
    String effect = damaged.item().isPresent() ? "has left out a damaged job" : "is paused";
    String remedy = "To set it aside, run: levee skip " + directory + " " + damaged.key().toHex();
    if (damaged.operation().isPresent()) {
      effect = "cannot commit";
      remedy =
          "'levee repair' saves its other messages. To give up all its work, run: levee xa rollback %s %s"
              .formatted(directory, PlainText.quote(owner.orElse("")));
    }
    String report =
        "%s %s: cannot read %s (CORRUPT: %s). %s --online"
            .formatted(
                PlainText.of(address.get()),
                effect,
                records.describe(damaged),
                PlainText.of(reason(cause)),
                remedy);
    Pause pause =
        pauses.computeIfAbsent(damaged.key(), key -> new Pause(damaged, address.get(), report));
    if (logged.add(damaged.key())) {
      LOG.error("{}", report);
      LOG.debug("The read has failed", cause);
    }
    schedule();
    return Optional.of(pause);
  }

  /** A message without an owner was purged during the read, and its pause ends at once. */
  private Optional<String> address(Damaged damaged, Optional<String> owner) {
    if (damaged.item().isPresent()) {
      return owner.flatMap(layout.schedulerOf()).map(name -> "scheduler://" + name);
    }
    String kind = damaged.operation().isPresent() ? "XA branch " : "log://";
    return owner
        .map(name -> damaged.position().isPresent() ? name : kind + name)
        .or(() -> Optional.of("a purged destination"));
  }

  /** Without the store's own advice, which is to repair it. */
  private static String reason(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof EngineException e) {
        return e.detail().replaceFirst("(?s)[.;]? [Rr]un 'levee repair'.*", "");
      }
    }
    return "it cannot be decoded, " + failure;
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      var _ = timer.schedule(this::check, 1, TimeUnit.SECONDS);
    }
  }

  private void check() {
    scheduled.set(false);
    try {
      for (Pause pause : pauses.values()) {
        if (!records().orElseThrow().blocks(pause.damaged)) {
          resume(pause.damaged.key());
        }
      }
    } catch (StoreException | EngineException e) {
      LOG.debug("The store is closed or has failed, which its other users report", e);
    } finally {
      if (!pauses.isEmpty()) {
        schedule();
      }
    }
  }

  /** Lets the readers that have stopped at {@code key} try again. The caller holds no lock. */
  public void resume(Bytes key) {
    Pause pause = pauses.remove(key);
    for (ReadPause reader : pause == null ? List.<ReadPause>of() : pause.end()) {
      try {
        reader.end();
      } catch (RuntimeException e) {
        LOG.warn("Cannot resume {} now. It retries at its next dispatch.", pause.destination, e);
      }
    }
  }

  void close() {
    timer.shutdown();
  }
}
