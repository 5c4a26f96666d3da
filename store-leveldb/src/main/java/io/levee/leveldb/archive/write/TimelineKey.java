package io.levee.leveldb.archive.write;

import io.levee.engine.Engine;
import io.levee.leveldb.engine.LogRetention;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TimelineRecord;
import io.levee.store.ArchiveStatus;
import io.levee.store.StoreException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Reads the {@link TimelineRecord}. A damaged one counts as missing, which costs a new base. */
public final class TimelineKey {

  static final byte[] BYTES = Keys.store(TimelineRecord.NAME);

  private TimelineKey() {}

  /** Whether {@code key} is the record's, which no base and no commit file holds. */
  public static boolean is(byte[] key) {
    return Arrays.equals(key, BYTES);
  }

  /** Whether {@code value} is the record of that commit. */
  public static boolean isStampOf(byte[] value, long commitNumber) {
    return decode(value).filter(stored -> stored.commit().number() == commitNumber).isPresent();
  }

  /** Reports the record of a restored store, which needs an archive and begins a timeline. */
  public static void expectArchive(long commit, long nowMillis, BiConsumer<byte[], byte[]> target) {
    target.accept(BYTES.clone(), TimelineRecord.newTimeline(commit, nowMillis).toBytes(BYTES));
  }

  static Optional<TimelineRecord> decode(byte[] value) {
    try {
      return Optional.of(TimelineRecord.fromBytes(BYTES, value));
    } catch (StoreException damaged) {
      return Optional.empty();
    }
  }

  static Optional<TimelineRecord> read(Engine engine) {
    return engine.get(BYTES).flatMap(TimelineKey::decode);
  }

  /** Whether that commit was the last one to be written for an archive. */
  public static boolean isStamped(Engine engine, long commitNumber) {
    return engine.get(BYTES).filter(value -> isStampOf(value, commitNumber)).isPresent();
  }

  /** The status as of the last batch, or empty if that was written without an archive. */
  public static Optional<ArchiveStatus> storedStatus(
      Engine engine, long commitNumber, long nowMillis) {
    return read(engine)
        .filter(stored -> stored.commit().number() == commitNumber)
        .map(stored -> ArchiveProgress.status(stored.progress(), commitNumber, nowMillis, 0, ""));
  }

  /** Makes an engine keep up to {@code maxBytes} of dead segments until they are archived. */
  public record Retention(long maxBytes) implements LogRetention {

    @Override
    public byte[] key() {
      return BYTES.clone();
    }

    @Override
    public Optional<Commits> read(byte[] value) {
      return decode(value)
          .map(stored -> new Commits(stored.commit().number(), stored.progress().archivedCommit()));
    }
  }
}
