package io.levee.leveldb.commit;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.DueMessage;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.damage.ReadableAgain;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the delayed messages that topics have from now on. Each search begins where the last one
 * ended, so that it costs what it finds, whatever is delayed. Used by the committing thread.
 */
final class DueMessages {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  private static final String SKIPPED =
      "A delayed message stays in the store and is not appended. {}";
  private static final int MAX_MESSAGES = 10_000;
  private static final long MAX_BYTES = 1 << 20;

  private final Engine engine;
  private final Image image;
  private final DamageErrors errors;

  DueMessages(Engine engine, Image image) {
    this.engine = engine;
    this.image = image;
    this.errors = new DamageErrors(engine);
  }

  /** Whether there is anything to append. */
  boolean isAnyDueAt(long nowMillis) {
    return !image.topics().schedules().dueAt(nowMillis).isEmpty();
  }

  /** What to append now, topic after topic, as far as it fits into a batch. */
  List<Intent.AppendDue> find(long nowMillis) {
    List<Intent.AppendDue> found = new ArrayList<>();
    long bytes = 0;
    for (int topicId : image.topics().schedules().dueAt(nowMillis)) {
      if (bytes < MAX_BYTES) {
        Search search = new Search(topicId, nowMillis, MAX_BYTES - bytes);
        found.add(search.run());
        bytes += search.bytes;
      }
    }
    return found;
  }

  /** Through the delayed messages of one topic. */
  private final class Search {
    private final int topicId;
    private final long nowMillis;
    private final long maxBytes;
    private final long count;
    private final List<DueMessage> messages = new ArrayList<>();
    private Due next;
    private long bytes;

    Search(int topicId, long nowMillis, long maxBytes) {
      this.topicId = topicId;
      this.nowMillis = nowMillis;
      this.maxBytes = maxBytes;
      ScheduleRecord schedule = image.topics().schedules().of(topicId);
      this.count = schedule.count();
      this.next = schedule.from();
    }

    /** What cannot be read stays where it is, and keeps no other from its time. */
    Intent.AppendDue run() {
      boolean more = true;
      while (more) {
        try {
          more = false;
          next = engine.scan(Keys.delayedFrom(topicId, next), this::take) ? Due.NEVER : next;
        } catch (RuntimeException e) {
          if (!DamagedMessages.isDamage(e)) {
            throw e;
          }
          KeyRange unread = Keys.delayedFrom(topicId, next); // what was taken is not taken again
          log.warn(SKIPPED, errors.ofScan(e, unread.first()).getMessage());
          byte[] readable = ReadableAgain.firstFrom(engine, unread);
          more = unread.contains(readable);
          next = more ? Keys.firstDueFrom(readable) : Due.NEVER;
        }
      }
      return new Intent.AppendDue(topicId, messages, next);
    }

    /** Behind the last message there is nothing to look for, and others' deleted keys to walk. */
    private boolean take(byte[] key, byte[] value) {
      next = Keys.dueOf(key);
      if (next.atMillis() > nowMillis || messages.size() == MAX_MESSAGES || bytes >= maxBytes) {
        return false;
      }
      next = next.next();
      try {
        DelayedRecord delayed = DelayedRecord.fromBytes(key, value);
        messages.add(new DueMessage(Keys.dueOf(key), delayed.message()));
        bytes += delayed.message().size() + key.length;
      } catch (StoreException e) {
        if (e.code() != StoreException.Code.CORRUPT) {
          throw e;
        }
        log.warn(SKIPPED, errors.of(e, key).getMessage());
      }
      return messages.size() < count;
    }
  }
}
