package io.levee.activemq.scheduler;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobKey;
import io.levee.activemq.schema.StoredJob;
import io.levee.store.Bytes;
import io.levee.store.Collections;
import io.levee.store.CommitDurability;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageIdentity;
import io.levee.store.Page;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The jobs of one scheduler in a collection of the store, which is made with the first of them.
 * Jobs are added by many threads at once; one that is there is changed by one thread at a time, so
 * that a job which is removed while it is fired does not come back.
 */
public final class JobTable {

  private static final int PAGE = 500;
  private static final int NUMBER_BITS = 32;

  private final StoreAccess store;
  private final String collection;
  private final EarliestDue earliest = new EarliestDue();
  private final Object numbering = new Object();
  private final Set<Object> recoveredBranches = ConcurrentHashMap.newKeySet();
  private long lastNumber;

  public JobTable(StoreAccess store, String collection) {
    this.store = store;
    this.collection = collection;
  }

  public String collection() {
    return collection;
  }

  EarliestDue earliest() {
    return earliest;
  }

  /** As {@link StoredJobSchedulers#branchRecovered}. */
  Runnable branchRecovered() {
    Object branch = new Object();
    recoveredBranches.add(branch);
    return () -> {
      recoveredBranches.remove(branch);
      earliest.add(0);
    };
  }

  /**
   * Stores a job, or passes it to this thread's {@link JobBatch}. The broker counts ids from 1
   * after each start, so a number is appended to an id that another job may have.
   *
   * @param sent which message of its producer it is
   */
  public void add(
      StoredJob job, long dueAtMillis, Optional<MessageIdentity> sent, CommitDurability durability)
      throws IOException {
    JobKey key = newKey(dueAtMillis);
    Optional<JobBatch> batch = JobBatch.current();
    boolean unique =
        recoveredBranches.isEmpty()
            && batch.filter(JobBatch::redelivers).isEmpty() // it is stored under a longer id
            && keys(job.id()).isEmpty();
    StoredJob named = unique ? job : job.withId(job.id() + ":" + key.number());
    if (batch.isPresent()) {
      batch.get().add(this, named, sent);
      return;
    }
    Bytes value = named.toBytes();
    try {
      commit(
          tx -> {
            put(tx, key, named.id(), value);
            sent.ifPresent(tx::remember);
          },
          durability);
    } finally {
      earliest.add(dueAtMillis); // a commit can fail after its write
    }
  }

  /** A key that no job has or had. */
  public JobKey newKey(long dueAtMillis) throws IOException {
    synchronized (numbering) {
      if (lastNumber == 0) {
        lastNumber = numberAnew() << NUMBER_BITS;
      }
      return new JobKey(dueAtMillis, nextNumber());
    }
  }

  /** A number that no job has or had. {@link #newKey} must have been called before. */
  long nextNumber() {
    synchronized (numbering) {
      return ++lastNumber;
    }
  }

  /** Numbers that were given before the last start are known by what stands above them. */
  private long numberAnew() throws IOException {
    store.call(open -> open.collections().declare(collection));
    long times =
        store
            .call(open -> open.collections().get(collection, JobKey.NUMBERING))
            .map(value -> value.asBuffer().getLong())
            .orElse(0L);
    Bytes next = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(times + 1).array());
    commit(
        tx -> {
          tx.useWholeReserve(); // the first job may be a redelivery
          tx.put(collection, JobKey.NUMBERING, next);
        },
        CommitDurability.SYNC);
    return times + 1;
  }

  void put(StoreTransaction tx, JobKey key, String id, Bytes value) {
    tx.put(collection, key.job(), value);
    tx.put(collection, key.byId(id), Bytes.wrap(dueAt(key)));
  }

  private static byte[] dueAt(JobKey key) {
    return ByteBuffer.allocate(Long.BYTES).putLong(key.dueAtMillis()).array();
  }

  void delete(StoreTransaction tx, JobKey key, String id) {
    key.delete(tx, collection, id);
  }

  /** Jobs that are due from one time to another, both inclusive, in their order. */
  public Page<DueJob> due(ItemRequest request) throws IOException {
    Page<Item> page = browse(request);
    return new Page<>(
        page.items().stream()
            .map(item -> new DueJob(JobKey.ofJob(item.key()), StoredJob.fromBytes(item.value())))
            .toList(),
        page.more());
  }

  /** The job that is due first, at or after {@code fromMillis}. */
  Optional<DueJob> first(long fromMillis) throws IOException {
    return due(JobKey.dueBetween(fromMillis, Long.MAX_VALUE, 1)).items().stream().findFirst();
  }

  private Page<Item> browse(ItemRequest request) throws IOException {
    for (ItemRequest rest = request; ; ) {
      try {
        return browseUntilDamage(rest);
      } catch (DamagedMessageException reported) { // one job does not hold up the others
        rest = rest.after(reported.item().orElseThrow());
      }
    }
  }

  private Page<Item> browseUntilDamage(ItemRequest request) throws IOException {
    return store.call(open -> {
      Collections collections = open.collections();
      return collections.find(collection).isEmpty()
          ? new Page<>(List.of(), false)
          : collections.browse(collection, request);
    });
  }

  /** The job of that id as it is now. */
  public synchronized Optional<StoredJob> find(String id) throws IOException {
    return findAll(id).stream().findFirst().map(DueJob::job);
  }

  /** All jobs of that id. */
  public List<DueJob> findAll(String id) throws IOException {
    List<DueJob> jobs = new ArrayList<>();
    for (JobKey key : keys(id)) {
      get(key).ifPresent(jobs::add);
    }
    return jobs;
  }

  /** The job of that key, or empty when it is gone. */
  Optional<DueJob> get(JobKey key) throws IOException {
    try {
      return store
          .call(open -> open.collections().get(collection, key.job()))
          .map(value -> new DueJob(key, StoredJob.fromBytes(value)));
    } catch (DamagedMessageException reported) {
      return Optional.empty();
    }
  }

  private List<JobKey> keys(String id) throws IOException {
    List<JobKey> keys = new ArrayList<>();
    for (Item found : browse(ItemRequest.startingWith(JobKey.idPrefix(id), PAGE)).items()) {
      long dueAtMillis = found.value().asBuffer().getLong();
      JobKey key = new JobKey(dueAtMillis, JobKey.numberOf(found.key()));
      if (found.key().equals(key.byId(id))) { // and not one whose id goes on behind a zero
        keys.add(key);
      }
    }
    return keys;
  }

  /** Removes the jobs with these ids in one durable commit, and returns the ids that had any. */
  synchronized Set<String> remove(List<String> ids, Consumer<StoreTransaction> label)
      throws IOException {
    Map<JobKey, String> found = new HashMap<>();
    for (String id : ids) {
      keys(id).forEach(key -> found.put(key, id));
    }
    if (!found.isEmpty()) {
      commit(
          tx -> {
            label.accept(tx);
            found.forEach((key, id) -> delete(tx, key, id));
          },
          CommitDurability.SYNC);
    }
    return Set.copyOf(found.values());
  }

  /** Removes all jobs that are due from one time to another, both inclusive, durably. */
  synchronized void removeAll(long fromMillis, long throughMillis) throws IOException {
    ItemRequest request =
        JobKey.dueBetween(Math.max(fromMillis, earliest.millis()), throughMillis, PAGE);
    boolean more = true;
    while (more) {
      Page<DueJob> page = due(request);
      commit(
          tx -> page.items().forEach(due -> delete(tx, due.key(), due.job().id())),
          CommitDurability.SYNC);
      more = page.more();
      if (more) {
        request = request.after(page.items().getLast().key().job());
      }
    }
  }

  /**
   * Ends firings in one commit: each job is gone, unless it was removed meanwhile.
   *
   * @param successors for each job, itself if it is due again, and the job that it starts
   */
  synchronized void finish(Map<DueJob, List<DueJob>> successors) throws IOException {
    Map<DueJob, Bytes> values = new HashMap<>();
    for (Map.Entry<DueJob, List<DueJob>> fired : successors.entrySet()) {
      if (!fired.getValue().isEmpty() && get(fired.getKey().key()).isPresent()) {
        for (DueJob next : fired.getValue()) {
          values.put(next, next.job().toBytes());
        }
      }
    }
    commit(
        tx -> {
          successors.keySet().forEach(fired -> delete(tx, fired.key(), fired.job().id()));
          values.forEach((due, value) -> put(tx, due.key(), due.job().id(), value));
        },
        CommitDurability.BUFFERED);
    values.keySet().forEach(due -> earliest.add(due.key().dueAtMillis()));
  }

  /** Where the message of a job is already, when it was fired before and has to be fired again. */
  public List<Integer> storedIn(JobKey key) throws IOException {
    return store
        .call(open -> open.collections().get(collection, key.stored()))
        .map(FiredJob::read)
        .orElse(List.of());
  }

  /** Deletes what was noted of jobs that were removed while they were fired. */
  void forgetRemoved() throws IOException {
    for (Item noted : browse(JobKey.ALL_STORED).items()) {
      JobKey key = new JobKey(noted.value().asBuffer().getLong(), JobKey.numberOf(noted.key()));
      if (get(key).isEmpty()) {
        commit(tx -> tx.delete(collection, noted.key()), CommitDurability.BUFFERED);
      }
    }
  }

  private void commit(Consumer<StoreTransaction> work, CommitDurability durability)
      throws IOException {
    store.call(open -> {
      StoreTransaction transaction = open.begin();
      work.accept(transaction);
      return transaction.commit(durability);
    });
  }
}
