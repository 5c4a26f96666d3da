package io.levee.leveldb.commit;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.DelayedEntry;
import io.levee.leveldb.change.Intent.DueMessage;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.damage.DamagedRangeSearch;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the delayed messages of log topics and queues that are due. Each search starts where the
 * last one ended, so its cost does not depend on how many are delayed. Used by the committing
 * thread.
 */
final class DueMessages {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  private static final String SKIPPED =
      "A delayed message stays in the store and is not appended. {}";
  private static final int MAX_MESSAGES = 10_000;
  private static final long MAX_BYTES = 1 << 20;

  /** Shared evenly. Every commit waits for this much while a backlog is due. */
  private static final long QUEUE_BYTES = 256 << 10;

  private final Engine engine;
  private final Image image;
  private final DamageErrors errors;
  private final RecentDelayedKeys recent = new RecentDelayedKeys();
  private volatile boolean queuesPaused;
  private volatile boolean topicsPaused;

  DueMessages(Engine engine, Image image) {
    this.engine = engine;
    this.image = image;
    this.errors = new DamageErrors(engine);
  }

  /** Notes a key of a written batch. */
  void written(byte[] key, boolean deleted) {
    recent.written(key, deleted);
  }

  /** From now on, nothing in a queue is due. Any thread may call this. */
  void pauseQueues() {
    queuesPaused = true;
  }

  /** The same for log topics. */
  void pauseTopics() {
    topicsPaused = true;
  }

  boolean isTopicDueAt(long nowMillis) {
    return !topicsPaused && !image.topics().schedules().dueAt(nowMillis).isEmpty();
  }

  boolean isQueueDueAt(long nowMillis) {
    return !queuesPaused && !image.queueSchedules().dueAt(nowMillis).isEmpty();
  }

  /** Returns a commit for each topic and queue with due messages, as far as they fit a batch. */
  List<Commit> find(long nowMillis) {
    List<Commit> found = new ArrayList<>();
    if (!topicsPaused) {
      findInTopics(nowMillis, found);
    }
    if (!queuesPaused) {
      findInQueues(nowMillis, found);
    }
    return found;
  }

  private void findInTopics(long nowMillis, List<Commit> found) {
    long room = MAX_BYTES;
    for (int id : image.topics().schedules().dueAt(nowMillis)) {
      if (room > 0) {
        Search<DueMessage> search =
            new Search<>(
                image.topics().schedules().of(id),
                from -> Keys.delayedFrom(id, from),
                (key, value) ->
                    new DueMessage(Keys.dueOf(key), DelayedRecord.fromBytes(key, value).message()));
        room -= search.run(nowMillis, room);
        Intent append = new Intent.AppendDue(id, search.messages, search.next);
        found.add(new Commit(List.of(append), CommitDurability.SYNC));
      }
    }
  }

  /** No fsync is needed: after a power cut the jobs are due again. */
  private void findInQueues(long nowMillis, List<Commit> found) {
    long room = QUEUE_BYTES;
    List<Integer> due = image.queueSchedules().dueAt(nowMillis);
    for (int id : due) {
      if (room > 0) {
        QueueSchedule schedule = image.destination(id).orElseThrow().schedule();
        Search<DelayedEntry> search =
            new Search<>(
                schedule.keys(),
                from -> DelayedEntryKeys.from(id, schedule.generation(), from),
                DelayedEntry::read);
        room -= search.run(nowMillis, Math.max(1, QUEUE_BYTES / due.size()));
        Intent admit = new Intent.AdmitDue(id, search.messages, search.next);
        found.add(new Commit(List.of(admit), CommitDurability.BUFFERED));
      }
    }
  }

  /** Reads the due messages of one topic or queue. */
  private final class Search<T> {
    private final long count;
    private final Function<Due, KeyRange> keysFrom;
    private final BiFunction<byte[], byte[], T> decoder;
    private final List<T> messages = new ArrayList<>();
    private Due next;
    private long bytes;

    Search(
        ScheduleRecord schedule,
        Function<Due, KeyRange> keysFrom,
        BiFunction<byte[], byte[], T> decoder) {
      this.count = schedule.count();
      this.next = schedule.from();
      this.keysFrom = keysFrom;
      this.decoder = decoder;
    }

    /** Returns the bytes read. An unreadable message stays in place and delays no other. */
    long run(long nowMillis, long maxBytes) {
      boolean more = true;
      while (more) {
        try {
          more = false;
          if (recent.scan(
              engine, keysFrom.apply(next), count, (k, v) -> take(k, v, nowMillis, maxBytes))) {
            next = Due.NEVER;
          }
        } catch (RuntimeException e) {
          if (!DamagedMessages.isDamage(e)) {
            throw e;
          }
          KeyRange unread = keysFrom.apply(next); // skip the messages already read
          log.warn(SKIPPED, errors.ofScan(e, unread.first()).getMessage());
          byte[] readable = DamagedRangeSearch.firstFrom(engine, unread);
          more = unread.contains(readable);
          next = more ? Keys.firstDueFrom(readable, unread.first().length) : Due.NEVER;
        }
      }
      return bytes;
    }

    /** Stops at the last message, because only tombstones can follow it. */
    private boolean take(byte[] key, byte[] value, long nowMillis, long maxBytes) {
      next = Keys.dueOf(key);
      if (next.atMillis() > nowMillis || messages.size() == MAX_MESSAGES || bytes >= maxBytes) {
        return false;
      }
      next = next.next();
      try {
        messages.add(decoder.apply(key, value));
        bytes += key.length + value.length;
      } catch (StoreException e) {
        if (e.code() != StoreException.Code.CORRUPT) {
          throw e;
        }
        log.warn(SKIPPED, errors.of(e, key).getMessage());
      }
      return messages.size() < count;
    }
  }

  /**
   * The keys of recently delayed messages, by queue or log topic. These keys have no fence, and a
   * new one is not in the index yet. So a seek for it would pass the end of its range, and walk the
   * tombstones of another queue's backlog. Used under the writer lock.
   */
  private static final class RecentDelayedKeys {

    /** Beyond either limit the keys are forgotten. So many have usually reached the index. */
    private static final int MAX_PER_SCHEDULE = 2_000;

    private static final int MAX_KEYS = 20_000;

    private final Map<Bytes, NavigableSet<byte[]>> bySchedule = new HashMap<>();
    private int size;

    /** Notes a key of a written batch. */
    void written(byte[] key, boolean deleted) {
      if (key[0] != KeyFamily.DELAYED_ENTRY.tag() && key[0] != KeyFamily.DELAYED.tag()) {
        return;
      }
      Bytes schedule = Keys.scheduleOf(key);
      NavigableSet<byte[]> keys =
          bySchedule.computeIfAbsent(schedule, _ -> new TreeSet<>(Arrays::compareUnsigned));
      if (deleted ? keys.remove(key) : keys.add(key)) {
        size += deleted ? -1 : 1;
      }
      if (keys.isEmpty() || keys.size() > MAX_PER_SCHEDULE) {
        size -= bySchedule.remove(schedule).size();
      } else if (size > MAX_KEYS) {
        bySchedule.clear();
        size = 0;
      }
    }

    /**
     * As {@link Engine#scan}, for the rest of a schedule that has {@code count} keys. If all of
     * them are known, it looks each one up instead.
     */
    boolean scan(Engine engine, KeyRange range, long count, ScanVisitor visitor) {
      NavigableSet<byte[]> keys = bySchedule.get(Keys.scheduleOf(range.first()));
      if (keys == null || keys.size() != count || !range.contains(keys.first())) {
        return engine.scan(range, visitor);
      }
      for (byte[] key : keys) {
        Optional<byte[]> value = engine.get(key);
        if (value.isPresent() && !visitor.visit(key.clone(), value.get())) {
          return false;
        }
      }
      return true;
    }
  }
}
