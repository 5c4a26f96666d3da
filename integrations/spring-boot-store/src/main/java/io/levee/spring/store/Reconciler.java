package io.levee.spring.store;

import io.levee.spring.store.JobRowTable.Ref;
import io.levee.spring.store.LocalCopies.Mark;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.StoreStatus;
import io.levee.store.StoreTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * The background thread that keeps the store in step with the table. Each tick sends a heartbeat
 * and plans tasks, which then take turns, a page at a time, until the next tick.
 *
 * <p>While all is well, a tick reads one page of due rows for each queue, so its cost is bounded.
 * Only after a crash, a takeover by others or a restored database does it compare all rows.
 */
final class Reconciler {

  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
  private static final long LOAD_BYTES = 4 << 20;

  private enum Kind {
    TAKE_OVER,
    SWEEP_DUE,
    SWEEP_ALL,
    AUDIT,
    DROP_STALE
  }

  private record Task(Kind kind, Destination destination, String owner) {}

  private final MessageStore store;
  private final ApplicationDatabase database;
  private final JobRowTable table;
  private final Membership membership;
  private final LocalCopies copies;
  private final Audit audit;
  private final Adoption adoption;
  private final UnheardQueues unheard;
  private final Supplier<Set<String>> listened;
  private final AtomicBoolean outOfStep = new AtomicBoolean();
  private final Semaphore wakeUps = new Semaphore(0);

  /** Each returns whether it has more to do. */
  private final Map<Task, BooleanSupplier> tasks = new LinkedHashMap<>();

  private final Map<String, Sweep> dueSweeps = new HashMap<>();

  /** The takeovers that are in the log, until their owner listens again. */
  private final Set<Task> logged = new HashSet<>();

  private Set<String> announced; // null before the first heartbeat
  private volatile Thread thread;
  private volatile String problem;
  private volatile long tickNanos;

  Reconciler(
      MessageStore store,
      ApplicationDatabase database,
      JobRowTable table,
      Membership membership,
      LocalCopies copies,
      Audit audit,
      Adoption adoption,
      Supplier<Set<String>> listened) {
    this.store = store;
    this.database = database;
    this.table = table;
    this.membership = membership;
    this.copies = copies;
    this.audit = audit;
    this.adoption = adoption;
    this.unheard = new UnheardQueues(database, table, membership);
    this.listened = listened;
  }

  /** Sends the first heartbeat on the caller's thread, which settles the owner id. */
  void start() {
    announced = null;
    beat();
    tickNanos = System.nanoTime();
    thread = new Thread(this::run, "levee-reconciler");
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns whether the thread has ended in time. It may hang in a call of the database. */
  boolean stop(Duration timeout) throws InterruptedException {
    Thread running = thread;
    thread = null;
    wake();
    running.join(timeout.toMillis());
    return !running.isAlive();
  }

  /** Returns whether no comparison of all rows is outstanding. The thread must have ended. */
  boolean isInStep() {
    return !outOfStep.get()
        && tasks.keySet().stream()
            .noneMatch(task -> task.kind == Kind.SWEEP_ALL || task.kind == Kind.DROP_STALE);
  }

  void wake() {
    wakeUps.release();
  }

  /** Has the next tick compare all rows with the store. */
  void checkAll() {
    outOfStep.set(true);
  }

  Optional<String> problem() {
    Duration stuck = Duration.ofNanos(System.nanoTime() - tickNanos);
    if (problem == null
        && thread != null
        && stuck.compareTo(membership.period().multipliedBy(4)) > 0) {
      return Optional.of("The database has not answered for %d s.".formatted(stuck.toSeconds()));
    }
    return Optional.ofNullable(problem);
  }

  private boolean isRunning() {
    return Thread.currentThread().equals(thread);
  }

  private void run() {
    for (boolean first = true; isRunning(); first = false) {
      tickNanos = System.nanoTime();
      long next = tickNanos + membership.period().toNanos();
      try {
        if (!first) {
          beat();
        }
        plan();
        work(next);
        unheard.tick();
        if (problem != null) {
          LOG.info("The job table is in use again.");
        }
        problem = null;
      } catch (RuntimeException | Error e) { // nothing else would take over or send heartbeats
        report(e);
      }
      try {
        if (wakeUps.tryAcquire(next - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          wakeUps.drainPermits();
        }
      } catch (InterruptedException e) {
        LOG.debug("The reconciler ends only when the context stops", e);
      }
    }
  }

  private void report(Throwable failure) {
    if (problem == null && isRunning()) {
      LOG.warn(
          "Cannot reconcile the job table with the store. No job is lost, and this is retried.",
          PlainText.trace(failure));
    }
    problem =
        "Cannot reconcile the job table with the store: "
            + NestedExceptionUtils.getMostSpecificCause(failure);
  }

  /** An instance whose disk is at the reserve leaves its queues to the others. */
  private void beat() {
    StoreStatus status = store.status();
    Set<String> queues =
        status.usableDiskBytes() > status.reserveBytes() ? listened.get() : Set.of();
    membership.beat(queues, this::checkAll);
    if (announced != null && !announced.containsAll(queues)) {
      checkAll(); // others may have taken these queues' rows
    }
    announced = queues;
  }

  private void plan() {
    database.run(table::replanIfGrown);
    tasks.keySet().removeIf(task -> task.kind == Kind.TAKE_OVER); // the owner may be back
    Set<Destination> destinations = new HashSet<>(copies.destinations());
    announced.forEach(queue -> destinations.add(Destination.queue(queue)));
    boolean all = outOfStep.getAndSet(false);
    for (Destination destination : destinations) {
      if (all && copies.markCount(destination) > 0) {
        tasks.put(task(Kind.DROP_STALE, destination), audit.scan(destination, true));
      }
      if (!tasks.containsKey(task(Kind.AUDIT, destination)) && audit.isEdited(destination)) {
        tasks.put(task(Kind.AUDIT, destination), audit.scan(destination, false));
      }
      if (destination.kind() == Destination.Kind.QUEUE) {
        if (all) {
          tasks.put(task(Kind.SWEEP_ALL, destination), new Sweep(destination.name(), false));
        }
        tasks.putIfAbsent(
            task(Kind.SWEEP_DUE, destination),
            dueSweeps.computeIfAbsent(destination.name(), queue -> new Sweep(queue, true)));
      }
    }
    destinations.stream()
        .filter(destination -> destination.kind() == Destination.Kind.QUEUE)
        .forEach(this::planTakeovers);
  }

  private static Task task(Kind kind, Destination destination) {
    return new Task(kind, destination, "");
  }

  private void planTakeovers(Destination destination) {
    String queue = destination.name();
    Set<String> listeners = new HashSet<>(membership.listenersOf(queue));
    Set<String> owners = Set.of();
    if (announced.contains(queue)) {
      listeners.add(membership.owner());
      owners = database.transact(() -> table.ownersExcept(queue, listeners));
    } else if (listeners.isEmpty()) {
      owners = membership.vacantFormerOwner().map(Set::of).orElse(owners);
    } else if (copies.markCount(destination) > 0) {
      tasks.putIfAbsent(task(Kind.DROP_STALE, destination), audit.scan(destination, true));
    }
    listeners.forEach(owner -> logged.remove(new Task(Kind.TAKE_OVER, destination, owner)));
    for (String owner : owners) {
      tasks.put(new Task(Kind.TAKE_OVER, destination, owner), new Takeover(queue, owner));
    }
  }

  /** A task that fails waits for the next tick, and does not hold up the others. */
  private void work(long untilNanos) {
    Map<Task, BooleanSupplier> failed = new LinkedHashMap<>();
    RuntimeException failure = null;
    try {
      while (!tasks.isEmpty() && isRunning()) {
        Task task = tasks.keySet().iterator().next();
        BooleanSupplier step = tasks.remove(task);
        failed.put(task, step);
        try {
          if (step.getAsBoolean()) {
            tasks.put(task, step);
          }
          failed.remove(task);
        } catch (RuntimeException e) {
          if (!isConflict(e)) {
            failure = e;
          }
        }
        if (untilNanos - System.nanoTime() < 0) {
          break;
        }
      }
    } finally {
      tasks.putAll(failed);
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** Takes over one owner's rows of a queue, the most urgent first. */
  private final class Takeover implements BooleanSupplier {
    private final String queue;
    private final String from;
    private Optional<Ref> last = Optional.empty();

    Takeover(String queue, String from) {
      this.queue = queue;
      this.from = from;
    }

    @Override
    public boolean getAsBoolean() {
      if (membership.listensNow(from, queue)) {
        return false;
      }
      boolean inStep = false;
      try {
        List<Ref> rows =
            database.transact(() -> table.takeOver(queue, from, last, membership.owner()));
        if (!rows.isEmpty()
            && logged.add(new Task(Kind.TAKE_OVER, Destination.queue(queue), from))) {
          LOG.info(
              "Taking over the jobs of '{}' from the owner {}, which has stopped, is silent or does"
                  + " not listen to them.",
              PlainText.of(queue),
              from);
        }
        fill(rows);
        inStep = true;
        if (rows.size() == JobRowTable.PAGE) {
          last = Optional.of(rows.getLast());
          return true;
        }
      } finally {
        if (!inStep) {
          checkAll();
        }
      }
      return false;
    }
  }

  /**
   * Looks for own rows that the store lacks. A sweep of the due rows goes on in the next tick,
   * unless it finds any. It reaches a lost job at the latest when the jobs before it have run.
   */
  private final class Sweep implements BooleanSupplier {
    private final String queue;
    private final boolean dueOnly;
    private Optional<Ref> last = Optional.empty();
    private long untilMillis;

    Sweep(String queue, boolean dueOnly) {
      this.queue = queue;
      this.dueOnly = dueOnly;
    }

    @Override
    public boolean getAsBoolean() {
      if (last.isEmpty()) {
        // The newest rows are probably on their way into the store.
        long grace = membership.period().toMillis() / 5;
        untilMillis = dueOnly ? System.currentTimeMillis() - grace : JobRowTable.NEVER;
      }
      if (dueOnly && last.isPresent() && fill(page(Optional.empty(), JobRowTable.CANCELLED))) {
        return true; // tombstones come first, and must not wait for the end of a backlog
      }
      List<Ref> rows = page(last, untilMillis);
      boolean found = fill(rows);
      boolean more = rows.size() == JobRowTable.PAGE;
      last = more ? Optional.of(rows.getLast()) : Optional.empty();
      return more && (found || !dueOnly);
    }

    private List<Ref> page(Optional<Ref> after, long until) {
      return database.transact(() -> table.page(queue, membership.owner(), after, until));
    }
  }

  /**
   * Gives the store a copy of each row that it lacks, drops those of cancelled jobs, and returns
   * whether there was any.
   */
  private boolean fill(List<Ref> rows) {
    List<Mark> edited = new ArrayList<>();
    Map<String, Optional<Mark>> batch = new HashMap<>();
    boolean found = dropCancelled(rows);
    long bytes = 0;
    for (Ref row : rows) {
      if (row.cancelledJob().isPresent() || adoption.isCopying(row.id())) {
        continue;
      }
      Optional<Mark> mark = copies.findMark(row.id(), row.destination());
      if (!isMarkOf(mark, row.destination())) {
        found = true;
        batch.put(row.id(), mark);
        bytes += row.bytes();
      } else if (!copies.holds(row.destination(), row.id())) {
        edited.add(mark.get());
      }
      if (bytes >= LOAD_BYTES) {
        load(batch);
        batch.clear();
        bytes = 0;
      }
    }
    load(batch);
    audit.follow(edited);
    return found;
  }

  private boolean dropCancelled(List<Ref> rows) {
    List<Ref> tombstones = rows.stream().filter(row -> row.cancelledJob().isPresent()).toList();
    if (tombstones.isEmpty()) {
      return false;
    }
    tombstones.forEach(tombstone -> copies.noteCancel(tombstone.cancelledJob().orElseThrow()));
    store.flush(); // the copy of a cancelled job may still be in a lazy commit
    StoreTransaction transaction = store.begin();
    for (Ref tombstone : tombstones) {
      copies
          .findMark(tombstone.cancelledJob().orElseThrow(), tombstone.destination())
          .ifPresent(mark -> copies.drop(transaction, mark.id(), mark.destination()));
    }
    LocalCopies.commit(transaction);
    database.run(() -> table.delete(tombstones.stream().map(Ref::id).toList()));
    return true;
  }

  private static boolean isMarkOf(Optional<Mark> mark, Destination destination) {
    return mark.filter(it -> it.current() && it.destination().equals(destination)).isPresent();
  }

  /**
   * The rows are read after their marks, so a row is never older than the copy that it replaces.
   */
  private void load(Map<String, Optional<Mark>> marks) {
    if (marks.isEmpty()) {
      return;
    }
    List<JobRow> rows = database.transact(() -> table.load(marks.keySet()));
    while (true) {
      try {
        copy(rows, marks);
        break;
      } catch (StoreException e) {
        if (!isConflict(e)) { // else a row has got its copy, and the others must not wait
          throw e;
        }
      }
    }
    audit.dropCancelled(rows);
  }

  /** A copy that has come meanwhile may have been deleted or moved, which must not be undone. */
  private void copy(List<JobRow> rows, Map<String, Optional<Mark>> marks) {
    StoreTransaction transaction = store.begin();
    for (JobRow row : rows) {
      Optional<Mark> mark = marks.get(row.id());
      if (!isMarkOf(mark, row.destination()) && !copies.isMarked(transaction, row)) {
        mark.ifPresent(stale -> copies.drop(transaction, row.id(), stale.destination()));
        copies.put(transaction, row);
      }
    }
    LocalCopies.commit(transaction);
  }

  private static boolean isConflict(RuntimeException failure) {
    return failure instanceof StoreException e && e.code() == StoreException.Code.CONFLICT;
  }
}
