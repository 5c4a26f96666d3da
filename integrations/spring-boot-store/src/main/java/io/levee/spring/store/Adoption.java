package io.levee.spring.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.DeadLetter;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.JobMarks;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.PlainText;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.worker.ConsumerLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.transaction.TransactionException;

/**
 * Gives a row to a job that never had one: from 1.2.0, an import, an undone purge or the store's
 * API. The row commits together with a receipt in {@code levee_adopted}, and the row's copy then
 * replaces the message. A receipt outlives its job, and its key is the same in every copy of the
 * directory. So neither a crash nor a copy gives the job a second row.
 *
 * <p>The key is a hash of the message with its position and time. Each copy assigns those again
 * when a delayed job becomes due or an XA branch commits. Such a message has instead its queue's
 * state at the opening of the store, and its ordinal among the messages of equal content.
 */
final class Adoption {

  private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);

  /** Has each queue's state at the opening, and the ordinals, until all jobs have their rows. */
  private static final String PROGRESS = JobMarks.ADOPTION;

  private static final long BATCH_BYTES = 1 << 20;
  private static final int CONFLICTS = 20;
  private static final Duration RECEIPT_LIFE = Duration.ofDays(90);

  /**
   * A message without a mark.
   *
   * @param sequence its sequence, or the highest possible one while it is delayed
   * @param source what tells it from other messages of equal content
   * @param knownId its job id, if it was exported or purged with one
   * @param jobKey its key, if it was enqueued with one and without a database
   * @param row returns its row for an id
   */
  private record Stray(
      Destination place,
      int lane,
      long sequence,
      String source,
      Optional<String> knownId,
      Optional<String> jobKey,
      long bytes,
      Function<String, JobRow> row,
      Consumer<StoreTransaction> removal) {}

  private final MessageStore store;
  private final ApplicationDatabase database;
  private final JobRowTable table;
  private final Membership membership;
  private final LocalCopies copies;
  private final Audit audit;
  private final String receipts;
  private final JobIds ids = new JobIds();
  private volatile Set<String> copying = Set.of();
  private long prunedMillis; // guarded by audit
  private long adopted; // guarded by audit

  Adoption(
      MessageStore store,
      ApplicationDatabase database,
      JobRowTable table,
      Membership membership,
      LocalCopies copies,
      Audit audit) {
    this.store = store;
    this.database = database;
    this.table = table;
    this.membership = membership;
    this.copies = copies;
    this.audit = audit;
    receipts = database.table("levee_adopted");
  }

  /** Call it before the store's first commit, which makes the overdue jobs join their queues. */
  static void opened(MessageStore store) {
    Map<Bytes, Bytes> states = new HashMap<>();
    for (DestinationInfo info : store.destinations()) {
      Destination queue = info.destination();
      Optional<BranchInfo> branch = store.dtx().needing(queue);
      if (branch.isPresent() || (info.delayedCount() > 0 && hasStrays(store, info))) {
        List<String> first =
            store.delays().jobs(queue, 1).items().stream().map(Adoption::source).toList();
        String state = first + " " + info.delayedCount() + " " + branch.map(BranchInfo::id);
        states.put(stateKey(queue), Bytes.utf8(info.lastSequence() + " " + state));
      }
    }
    if (!states.isEmpty()) {
      store.collections().declare(PROGRESS);
      StoreTransaction transaction = store.begin();
      transaction.useWholeReserve();
      states.keySet().removeIf(key -> transaction.get(PROGRESS, key).isPresent());
      states.forEach((key, state) -> transaction.put(PROGRESS, key, state));
      transaction.commit();
    }
  }

  private static Bytes stateKey(Destination queue) {
    return Bytes.utf8(JobIds.hash(queue.toString()));
  }

  private static boolean hasStrays(MessageStore store, DestinationInfo info) {
    Optional<CollectionInfo> marks =
        store.collections().find(JobMarks.collectionOf(info.destination()));
    return info.messageCount() + info.delayedCount() > marks.map(CollectionInfo::count).orElse(0L);
  }

  /**
   * Adopts the waiting, delayed and dead jobs of these queues. It costs nothing if all have rows.
   */
  void adoptAll(Collection<String> queues) {
    List<Destination> origins = queues.stream().map(Destination::queue).toList();
    boolean complete = true;
    for (DestinationInfo info : store.destinations()) {
      Destination place = info.destination();
      try {
        if (origins.contains(place) && hasStrays(store, info)) {
          complete &= adoptQueue(info);
        } else if (place.kind() == Destination.Kind.DEAD_LETTER_CHANNEL && hasStrays(store, info)) {
          for (Destination origin : origins) {
            complete &= adoptDeadLetters(place, origin);
          }
        }
        if (!origins.contains(place) && place.kind() != Destination.Kind.TOPIC) {
          warnOfStrays(place);
        }
      } catch (StoreException e) { // a full disk or damage, which must not keep the others waiting
        complete = false;
        LOG.warn(
            "Some jobs of {} have no row yet, so keep this disk. They get it when they run, or at"
                + " the next start.",
            PlainText.of(place.toString()),
            PlainText.trace(e));
      }
    }
    synchronized (audit) {
      if (complete && store.collections().find(PROGRESS).isPresent()) {
        store.collections().remove(PROGRESS);
      }
      if (adopted > 0) {
        LOG.info("Gave rows to {} jobs that were only in the store", adopted);
        adopted = 0;
      }
    }
  }

  /** Nothing tells a job of 1.2.0 from a message that the application consumes itself. */
  private void warnOfStrays(Destination place) {
    if (store.find(place).filter(now -> hasStrays(store, now)).isPresent()) {
      LOG.warn(
          "{} has messages that are only on this disk, so keep it. If they are jobs, start with a"
              + " @QueueListener for their queue, which gives them their rows.",
          PlainText.of(place.toString()));
    }
  }

  /** Goes on with the waiting jobs after each page of delayed ones, which may have become due. */
  private boolean adoptQueue(DestinationInfo info) {
    Destination queue = info.destination();
    long[] after = new long[info.options().lanes()];
    DelayedJob.Key last = new DelayedJob.Key(0, 0);
    boolean complete = true;
    for (boolean more = true; ; ) {
      try {
        for (int lane = 0; lane < after.length; lane++) {
          for (List<StoredMessage> page = browse(queue, lane, after[lane]);
              !page.isEmpty();
              page = browse(queue, lane, after[lane])) {
            complete &= adoptPage(page.stream().map(message -> stray(queue, message)));
            after[lane] = page.getLast().position().sequence();
          }
        }
        if (!more) {
          return complete;
        }
        List<DelayedJob> page = store.delays().jobsAfter(queue, last, JobRowTable.PAGE).items();
        complete &= adoptPage(page.stream().map(job -> stray(queue, job)));
        more = !page.isEmpty();
        last = more ? page.getLast().key() : last;
      } catch (StoreException e) {
        requireGone(e);
      }
    }
  }

  private List<StoredMessage> browse(Destination queue, int lane, long after) {
    return store.browse(queue, PageRequest.after(after, JobRowTable.PAGE).inLane(lane)).items();
  }

  private boolean adoptDeadLetters(Destination channel, Destination origin) {
    boolean complete = true;
    for (long after = 0; ; ) {
      List<DeadLetter> page =
          store.deadLetters().listFrom(channel.name(), origin, after, JobRowTable.PAGE).items();
      if (page.isEmpty()) {
        return complete;
      }
      complete &= adoptPage(page.stream().map(letter -> stray(channel, letter)));
      after = page.getLast().message().position().sequence();
    }
  }

  /** Returns false if the database has refused a job. */
  private boolean adoptPage(Stream<Stray> page) {
    List<List<Stray>> batches = new ArrayList<>();
    long bytes = BATCH_BYTES;
    for (Stray stray : page.filter(this::isUnmarked).toList()) {
      bytes += stray.bytes();
      if (bytes >= BATCH_BYTES) {
        batches.add(new ArrayList<>());
        bytes = stray.bytes();
      }
      batches.getLast().add(stray);
    }
    boolean complete = true;
    for (List<Stray> batch : batches) {
      try {
        adopt(batch);
      } catch (TooLargeException e) {
        complete = false;
        LOG.warn(PlainText.of(e.getMessage()));
      }
    }
    return complete;
  }

  private boolean isUnmarked(Stray stray) {
    return stray.knownId().flatMap(id -> copies.findMark(id, stray.place())).isEmpty();
  }

  /** Returns false if the message was replaced by the copy of a row, at its queue's end. */
  boolean adopt(QueueDelivery delivery) {
    try {
      adopt(List.of(stray(delivery.queue(), delivery.message())));
    } catch (StoreException e) {
      requireGone(e);
    }
    return store.read(delivery.position()).isPresent();
  }

  private static void requireGone(StoreException failure) {
    if (failure.code() != StoreException.Code.MESSAGE_GONE) {
      throw failure;
    }
  }

  private void adopt(List<Stray> strays) {
    synchronized (audit) {
      StoreTransaction transaction = store.begin();
      transaction.useReserve();
      Map<String, Stray> byKey = new LinkedHashMap<>();
      Map<String, JobRow> fresh = new HashMap<>();
      for (Stray stray : strays) {
        JobRow row = stray.row().apply(ids.next());
        String key = key(stray, row, transaction);
        byKey.put(key, stray);
        fresh.put(key, row);
      }
      copying = fresh.values().stream().map(JobRow::id).collect(Collectors.toSet());
      try {
        replace(byKey, fresh, transaction);
      } finally {
        copying = Set.of();
      }
    }
  }

  /** Returns whether this new row is about to get its copy, whose lane the row does not know. */
  boolean isCopying(String id) {
    return copying.contains(id);
  }

  /** Inserts the rows, and replaces the strays by their copies. Both maps are by receipt key. */
  private void replace(
      Map<String, Stray> strays, Map<String, JobRow> fresh, StoreTransaction transaction) {
    Map<String, String> jobs = issueReceipts(strays, fresh);
    Map<String, JobRow> rows = new HashMap<>();
    fresh.values().forEach(row -> rows.put(row.id(), row));
    List<String> earlier = jobs.values().stream().filter(id -> !rows.containsKey(id)).toList();
    if (!earlier.isEmpty()) {
      database
          .transact(() -> table.load(table.owned(earlier, membership.owner())))
          .forEach(row -> rows.put(row.id(), row));
    }
    strays.forEach((key, stray) -> {
      String id = jobs.get(key);
      if (stray.knownId().equals(Optional.of(id))) {
        copies.mark(transaction, id, stray.place());
        return;
      }
      stray.removal().accept(transaction);
      if (rows.containsKey(id) && copies.findMark(id, stray.place()).isEmpty()) {
        JobRow row = rows.get(id);
        boolean moved = !row.destination().equals(stray.place());
        copies.put(transaction, row, moved ? OptionalInt.empty() : OptionalInt.of(stray.lane()));
      }
    });
    LocalCopies.commit(transaction);
    adopted += strays.size() - earlier.size();
    audit.dropCancelled(rows.values());
  }

  private String key(Stray stray, JobRow row, StoreTransaction transaction) {
    String content =
        JobIds.hash(
            String.join(
                " ",
                store.dtx().storeId().orElse(""),
                row.header().toHex(),
                JobIds.hash(new String(row.body().toArray(), ISO_8859_1)),
                stray.place().toString()));
    Optional<String> state =
        store
            .collections()
            .find(PROGRESS)
            .flatMap(found -> store.collections().get(PROGRESS, stateKey(stray.place())))
            .map(Bytes::toUtf8)
            .filter(opened -> stray.sequence() > Long.parseLong(opened.split(" ", 2)[0]));
    if (state.isEmpty()) {
      return JobIds.hash(content + stray.source());
    }
    Bytes counter = Bytes.utf8(content);
    long ordinal =
        Long.parseLong(transaction.get(PROGRESS, counter).map(Bytes::toUtf8).orElse("0"));
    transaction.put(PROGRESS, counter, Bytes.utf8(Long.toString(ordinal + 1)));
    return JobIds.hash(content + state.get() + " " + ordinal);
  }

  /** Returns each key's job id. A copy of the directory may be inserting the same receipts. */
  private Map<String, String> issueReceipts(Map<String, Stray> strays, Map<String, JobRow> fresh) {
    pruneDaily();
    for (int attempt = 1; ; attempt++) {
      try {
        return database.transact(() -> insertMissing(strays, fresh));
      } catch (DuplicateKeyException | ConcurrencyFailureException e) {
        if (attempt == CONFLICTS) {
          throw e;
        }
      } catch (DataAccessException | TransactionException e) {
        Stray first = strays.values().iterator().next();
        if (first.bytes() >= BATCH_BYTES && !database.wasDownWithin(() -> Duration.ZERO)) {
          throw new TooLargeException(first, e);
        }
        throw e;
      }
    }
  }

  private Map<String, String> insertMissing(Map<String, Stray> strays, Map<String, JobRow> fresh) {
    Map<String, String> jobs = new HashMap<>();
    database
        .jdbc()
        .query(
            "select id, job from " + receipts + " where " + JobRowTable.in(strays.keySet()),
            (row, n) -> jobs.put(row.getString(1), row.getString(2)),
            strays.keySet().toArray());
    Set<String> existing =
        table.existing(strays.values().stream().flatMap(it -> it.knownId().stream()).toList());
    List<Object[]> issued = new ArrayList<>();
    List<JobRow> rows = new ArrayList<>();
    Map<JobRow, Optional<String>> keyed = new LinkedHashMap<>();
    strays.forEach((key, stray) -> {
      if (!jobs.containsKey(key)) {
        Optional<String> kept =
            stray
                .knownId()
                .filter(id -> existing.contains(id) && audit.relocate(id, stray.place()));
        if (stray.jobKey().isPresent()) {
          keyed.put(fresh.get(key), stray.jobKey());
        } else if (kept.isEmpty()) {
          rows.add(fresh.get(key));
        }
        jobs.put(key, kept.orElse(fresh.get(key).id()));
        issued.add(new Object[] {key, jobs.get(key), System.currentTimeMillis()});
      }
    });
    String insert = "insert into " + receipts + " (id, job, adopted_at) values (?, ?, ?)";
    database.jdbc().batchUpdate(insert, issued);
    keyed.forEach((row, jobKey) -> {
      if (!table.insert(row, membership.owner(), jobKey)) {
        rows.add(row); // it was accepted, so it runs although another job has its key
      }
    });
    table.insertAll(rows, membership.owner());
    return jobs;
  }

  /** An application that enqueues through the store's API would otherwise fill the table. */
  private void pruneDaily() {
    long now = System.currentTimeMillis();
    if (now - prunedMillis > Duration.ofDays(1).toMillis()) {
      String sql = "delete from " + receipts + " where adopted_at < ?";
      database.run(() -> database.jdbc().update(sql, now - RECEIPT_LIFE.toMillis()));
      prunedMillis = now;
    }
  }

  private Stray stray(Destination queue, StoredMessage message) {
    long stored = Math.min(message.storedAtMillis(), System.currentTimeMillis());
    return stray(
        queue,
        message,
        id ->
            new JobRow(
                id,
                queue.name(),
                store.delays().retryDueAt(message.position()).orElse(stored),
                priority(queue, message.position().lane()),
                message.redeliveries(),
                Optional.empty(),
                "",
                message.header(),
                store.readBody(message)));
  }

  private Stray stray(Destination channel, DeadLetter letter) {
    return stray(
        channel,
        letter.message(),
        id ->
            new JobRow(
                id,
                letter.origin().name(),
                JobRowTable.NEVER,
                JobOptions.Priority.NORMAL,
                letter.redeliveries(),
                Optional.of(channel.name()),
                letter.reason(),
                letter.message().header(),
                store.readBody(letter.message())));
  }

  private static Stray stray(
      Destination place, StoredMessage message, Function<String, JobRow> row) {
    return new Stray(
        place,
        message.position().lane(),
        message.position().sequence(),
        message.position() + " " + message.storedAtMillis(),
        JobIds.of(message),
        LocalKeys.keyOf(message.identity()).filter(key -> place.kind() == Destination.Kind.QUEUE),
        message.countedBytes(),
        row,
        transaction -> transaction.consume(message.position()));
  }

  private Stray stray(Destination queue, DelayedJob job) {
    return new Stray(
        queue,
        job.lane(),
        Long.MAX_VALUE,
        source(job),
        JobIds.of(job.identity()),
        LocalKeys.keyOf(job.identity()),
        job.header().size() + job.bodySize(),
        id ->
            new JobRow(
                id,
                queue.name(),
                job.key().dueAtMillis(),
                priority(queue, job.lane()),
                0,
                Optional.empty(),
                "",
                job.header(),
                job.body().orElseGet(() -> readBody(queue, job))),
        transaction -> transaction.consumeJob(queue, job.key()));
  }

  private static String source(DelayedJob job) {
    return job.key().dueAtMillis() + "/" + job.key().number() + " " + job.storedAtMillis();
  }

  private Bytes readBody(Destination queue, DelayedJob job) {
    try (InputStream body =
        store
            .delays()
            .openBody(queue, job.key())
            .orElseThrow(() ->
                new StoreException(
                    StoreException.Code.MESSAGE_GONE, "The job is no longer delayed."))) {
      return Bytes.wrap(body.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read a delayed job of " + queue, e);
    }
  }

  private JobOptions.Priority priority(Destination queue, int lane) {
    if (lane == 0) {
      return JobOptions.Priority.NORMAL;
    }
    return lane == OutgoingJob.lane(store, queue, JobOptions.Priority.HIGH)
        ? JobOptions.Priority.HIGH
        : JobOptions.Priority.LOW;
  }

  /** Has no cause, so that it costs the job an attempt and is not taken for an outage. */
  private static final class TooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooLargeException(Stray stray, RuntimeException refusal) {
      super(
          ("The database refuses the row of a job of %,d bytes in %s, so the job cannot run. Raise"
                  + " the database's limit, such as max_allowed_packet. %s")
              .formatted(stray.bytes(), stray.place(), ConsumerLog.reason(refusal)));
    }
  }
}
