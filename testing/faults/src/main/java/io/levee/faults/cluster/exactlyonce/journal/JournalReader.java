package io.levee.faults.cluster.exactlyonce.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Follows the growing journal. Each query first reads the new entries. Thread-safe. */
public final class JournalReader implements AutoCloseable {

  private final JournalTail tail;
  private final Map<String, Attempt> attempts = new LinkedHashMap<>();
  private final Map<String, Long> commits = new HashMap<>();
  private final Map<String, Long> timeouts = new HashMap<>();
  private long emptyRollbacks;

  /** Starts at the beginning of {@code file}. */
  public JournalReader(Path file) throws IOException {
    tail = new JournalTail(file);
  }

  /** Returns all transactions that received an order, oldest first. */
  public synchronized List<Attempt> attempts() {
    readNewEntries();
    return List.copyOf(attempts.values());
  }

  /** Returns the number of orders that all sessions have committed. */
  public synchronized long commits() {
    readNewEntries();
    return commits.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the number of orders that {@code session} has committed. */
  public synchronized long commits(String session) {
    readNewEntries();
    return commits.getOrDefault(session, 0L);
  }

  /** Returns the number of transactions that {@code session} has ended after their timeout. */
  public synchronized long timeouts(String session) {
    readNewEntries();
    return timeouts.getOrDefault(session, 0L);
  }

  /** Returns the number of transactions that failed without having received an order. */
  public synchronized long emptyRollbacks() {
    readNewEntries();
    return emptyRollbacks;
  }

  private void readNewEntries() {
    tail.read().forEach(this::apply);
  }

  private void apply(Entry entry) {
    String id = entry.transaction();
    switch (entry.event()) {
      case RECEIVED -> {
        long order = Long.parseLong(entry.detail());
        attempts.put(id, new Attempt(id, entry.source(), order, false, Optional.empty()));
      }
      case TIMED_OUT -> attempts.put(id, attempts.get(id).withTimeout());
      case COMMITTED, ROLLED_BACK, UNKNOWN -> end(id, entry.event());
      default -> {}
    }
  }

  private void end(String transaction, Event outcome) {
    Attempt attempt = attempts.get(transaction);
    if (attempt == null) {
      emptyRollbacks += outcome == Event.COMMITTED ? 0 : 1;
      return;
    }
    attempts.put(transaction, attempt.withOutcome(outcome));
    if (attempt.timedOut()) {
      timeouts.merge(attempt.session(), 1L, Long::sum);
    }
    if (outcome == Event.COMMITTED) {
      commits.merge(attempt.session(), 1L, Long::sum);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    tail.close();
  }
}
