package io.levee.spring.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.Bytes;
import io.levee.store.JobMarks;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.StoreTransaction;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * This instance's row in {@code levee_instances}, and its view of the others.
 *
 * <p>The store keeps the owner id, so that a restart keeps its rows. Each heartbeat raises a
 * counter, first in the store and then in the row. A row that is ahead of the store therefore
 * belongs to a copy of the directory. No clocks are compared: an instance is silent if its counter
 * stands still while this one can read it.
 */
final class Membership {

  /** The store's collection with the owner id, the counter and the application's name. */
  static final String COLLECTION = JobMarks.OWNER;

  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final Bytes KEY = Bytes.utf8("owner");

  /** The holder of an instance that has stopped with all its rows in its store. */
  private static final String STOPPED = "stopped";

  /** In the list of an instance's queues, it marks one whose listener does not run. */
  private static final String IDLE = "!";

  private record Instance(
      String owner, String holder, long beat, Set<String> queues, Set<String> idle) {}

  private record Silence(long beat, long nanos) {}

  private final MessageStore store;
  private final ApplicationDatabase database;
  private final JdbcTemplate jdbc;
  private final JobRowTable jobs;
  private final String table;
  private final String application;
  private final Duration takeoverAfter;
  private final Supplier<List<String>> declared;

  /** Tells this process from others that have the same owner id. */
  private final String holder = JobIds.random();

  private volatile String owner;
  private Optional<String> formerOwner = Optional.empty();
  private String storedApplication;
  private long beat;
  private long confirmedBeat;
  private long recheckBeat = Long.MAX_VALUE;
  private long lookedNanos = System.nanoTime();
  private Map<String, Silence> silences = Map.of();
  private List<Instance> others = List.of();

  Membership(
      MessageStore store,
      ApplicationDatabase database,
      JobRowTable jobs,
      String application,
      Duration takeoverAfter,
      Supplier<List<String>> declared) {
    this.store = store;
    this.database = database;
    this.jdbc = database.jdbc();
    this.jobs = jobs;
    this.table = database.table("levee_instances");
    this.application = application;
    this.takeoverAfter = takeoverAfter;
    this.declared = declared;
    store.collections().declare(COLLECTION);
    String[] stored =
        store
            .collections()
            .get(COLLECTION, KEY)
            .map(value -> value.toUtf8().split(" ", 3))
            .orElseGet(() -> new String[] {JobIds.random(), "0", application});
    owner = stored[0];
    beat = Long.parseLong(stored[1]);
    confirmedBeat = beat;
    storedApplication = stored[2];
  }

  String owner() {
    return owner;
  }

  String holder() {
    return holder;
  }

  /** The time between two heartbeats. */
  Duration period() {
    return takeoverAfter.dividedBy(4);
  }

  /**
   * Sends a heartbeat, and looks at the others.
   *
   * @param queues those whose jobs this instance runs
   * @param outOfStep called if the store and the table may differ in any row
   */
  void beat(Set<String> queues, Runnable outOfStep) {
    List<Instance> all;
    do {
      all = database.transact(this::read);
    } while (!write(
        all.stream().filter(it -> it.owner.equals(owner)).findAny(), queues, outOfStep));
    confirmedBeat = beat;
    // After a pause the row can be intact, because it was locked when others tried to remove it.
    if (System.nanoTime() - lookedNanos > period().toNanos() * 3
        || (beat > 1 && all.stream().noneMatch(it -> it.owner.equals(owner)))) {
      recheckBeat = beat + 3; // by then the others have seen this heartbeat, and take no more
    }
    if (beat >= recheckBeat) {
      recheckBeat = Long.MAX_VALUE;
      outOfStep.run();
    }
    if (!storedApplication.equals(application)) {
      database.run(() -> jobs.rename(storedApplication, owner));
      storedApplication = application;
      save();
    }
    watch(all.stream().filter(it -> !it.owner.equals(owner)).toList());
  }

  private List<Instance> read() {
    return jdbc.query(
        "select owner, holder, beat, queues from " + table + " where application = ? or owner = ?",
        (row, n) ->
            new Instance(
                row.getString(1),
                row.getString(2),
                row.getLong(3),
                decode(row.getString(4), false),
                decode(row.getString(4), true)),
        application,
        owner);
  }

  /** Returns false if another process was faster. */
  private boolean write(Optional<Instance> found, Set<String> queues, Runnable outOfStep) {
    Instance row = found.orElse(null);
    if (row != null && !row.holder.equals(holder) && row.beat > beat) {
      formerOwner = Optional.of(owner);
      owner = JobIds.random();
      LOG.warn(
          "levee.directory is a copy, or was restored from a backup: another has used its owner id"
              + " {} since. This instance takes a new id, {}, and gets its jobs from the database.",
          row.owner,
          owner);
      row = null;
    }
    if (row == null
        || row.beat < confirmedBeat // a restored database
        || !(row.holder.equals(holder) || row.holder.equals(STOPPED))) {
      outOfStep.run();
    }
    beat = Math.max(beat, row == null ? 0 : row.beat) + 1;
    save();
    String sql =
        row == null
            ? "insert into %s (application, holder, beat, queues, owner) values (?, ?, ?, ?, ?)"
            : "update %s set application = ?, holder = ?, beat = ?, queues = ?"
                + " where owner = ? and holder = ? and beat = ?";
    Object[] arguments =
        Stream.concat(
                Stream.of(application, holder, beat, encode(queues), owner),
                row == null ? Stream.empty() : Stream.of(row.holder, row.beat))
            .toArray();
    boolean written;
    try {
      written = database.transact(() -> jdbc.update(sql.formatted(table), arguments)) > 0;
    } catch (DuplicateKeyException e) {
      written = false;
    }
    if (!written) {
      beat--; // so that the winner's row is ahead
    }
    return written;
  }

  private void save() {
    StoreTransaction transaction = store.begin();
    transaction.useWholeReserve();
    transaction.put(COLLECTION, KEY, Bytes.utf8(owner + " " + beat + " " + storedApplication));
    transaction.commit();
  }

  /** An outage or a pause of this instance counts as one period at most. */
  private void watch(List<Instance> instances) {
    long now = System.nanoTime();
    long elapsed = Math.min(now - lookedNanos, period().toNanos());
    lookedNanos = now;
    Map<String, Silence> next = new HashMap<>();
    for (Instance instance : instances) {
      Silence known = silences.get(instance.owner);
      boolean silent = known != null && known.beat == instance.beat;
      next.put(instance.owner, new Silence(instance.beat, silent ? known.nanos + elapsed : 0));
    }
    silences = next;
    others = instances.stream().filter(instance -> !removeIfGone(instance)).toList();
  }

  private boolean isGone(Instance instance) {
    Silence silence = silences.get(instance.owner);
    return instance.holder.equals(STOPPED)
        || (silence != null
            && silence.beat == instance.beat
            && silence.nanos >= period().toNanos() * 4);
  }

  /** Asks the table, because an instance may have started or come back since the last heartbeat. */
  boolean listensNow(String other, String queue) {
    return database.transact(this::read).stream()
        .anyMatch(it -> it.owner.equals(other) && it.queues.contains(queue) && !isGone(it));
  }

  /** An instance that comes back and misses its row knows that its jobs may have been taken. */
  private boolean removeIfGone(Instance instance) {
    if (!isGone(instance)) {
      return false;
    }
    // Not a plain delete, which would wait for an instance that was paused in its heartbeat.
    String where = " from " + table + " where owner = ? and beat = ?";
    Object[] arguments = {instance.owner, instance.beat};
    database.run(() -> {
      String lock = "select owner" + where + " for update skip locked";
      if (!jdbc.queryForList(lock, String.class, arguments).isEmpty()) {
        jdbc.update("delete" + where, arguments);
      }
    });
    return true;
  }

  /** Returns the other instances that are alive and run the jobs of a queue. */
  Set<String> listenersOf(String queue) {
    return others.stream()
        .filter(instance -> instance.queues.contains(queue))
        .map(Instance::owner)
        .collect(Collectors.toSet());
  }

  /** Returns the queues that a live instance has a listener for, started or not. */
  Set<String> declaredQueues() {
    Set<String> queues = new TreeSet<>(declared.get());
    for (Instance instance : others) {
      queues.addAll(instance.queues);
      queues.addAll(instance.idle);
    }
    return queues;
  }

  /** Returns the id that this directory had before it was restored, unless a copy uses it. */
  Optional<String> vacantFormerOwner() {
    return formerOwner.filter(id -> others.stream().noneMatch(other -> other.owner.equals(id)));
  }

  /** A renamed application would otherwise leave its jobs behind without a word. */
  void warnOfAbandonedJobs() {
    String sql = "select holder from " + table + " where application = ? and holder <> ?";
    database.run(() -> {
      for (String name : jobs.otherApplications()) {
        if (jdbc.queryForList(sql, String.class, name, STOPPED).isEmpty()) {
          LOG.warn(
              "The database has jobs of the application '{}', which is not running. This one is"
                  + " '{}'. If it should run them, set levee.jobs.application to that name.",
              PlainText.of(name),
              PlainText.of(application));
        }
      }
    });
  }

  /** Lets the others take over at once. Unless it is {@code inStep}, the next start checks all. */
  void leave(boolean inStep) {
    String where = " where owner = ? and holder = ?";
    String sql =
        inStep
            ? "update " + table + " set holder = '" + STOPPED + "'" + where
            : "delete from " + table + where;
    database.run(() -> jdbc.update(sql, owner, holder));
  }

  /** Removes all traces of an application that will not come back. */
  void remove() {
    database.run(() -> jdbc.update("delete from " + table + " where application = ?", application));
  }

  private String encode(Set<String> queues) {
    return Stream.concat(queues.stream(), declared.get().stream())
        .distinct()
        .map(queue -> (queues.contains(queue) ? "" : IDLE) + URLEncoder.encode(queue, UTF_8))
        .sorted()
        .collect(Collectors.joining(","));
  }

  private static Set<String> decode(String queues, boolean idle) {
    return Stream.of(queues.split(",", -1))
        .filter(queue -> !queue.isEmpty() && queue.startsWith(IDLE) == idle)
        .map(queue -> URLDecoder.decode(queue.replace(IDLE, ""), UTF_8))
        .collect(Collectors.toSet());
  }
}
