package io.levee.leveldb.archive.write;

import static io.levee.testkit.fuzz.Outcomes.check;

import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TimelineRecord;
import io.levee.leveldb.key.TimelineRecord.Commit;
import io.levee.leveldb.key.TimelineRecord.Progress;
import io.levee.leveldb.key.TimelineRecord.Run;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Fuzzes the {@link TimelineRecord}. The input is sealed and is its value. It must count as
 * missing, or start a run that archives every new commit under names that can be read back.
 */
public final class TimelineFuzzer {

  private static final Pattern NAME = Pattern.compile("(\\d{1,18}-){3}\\p{XDigit}{8}\\.gap");

  private TimelineFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    TimelineKey.decode(Seal.close(TimelineKey.BYTES, input)).ifPresent(TimelineFuzzer::resume);
  }

  private static void resume(TimelineRecord stored) {
    long commit = stored.commit().number();
    Stamper stamper =
        new Stamper(
            Optional.of(stored), commit, stored.writer(), InstantSource.fixed(Instant.EPOCH));
    long archived = stamper.progress().archivedCommit();
    check(archived <= commit, "new commits count as archived");
    for (long first : List.of(archived + 1, stored.run().firstCommit())) {
      String name = ArchiveFile.name(ArchiveFile.Kind.GAP, first, stamper.start());
      check(NAME.matcher(name).matches(), "an unreadable name: " + name);
    }
    check(stamper.progress().current().gaps() >= 0, "a negative count");
  }

  /** One valid record. */
  public static List<byte[]> seeds() {
    return List.of(input(9, 5));
  }

  static byte[] input(long commit, long archivedCommit) {
    byte[] stored =
        new TimelineRecord(
                new Run(1, 2, 3, 4),
                new Commit(commit, 6, 7, 8),
                new Progress(archivedCommit, 6, 1, true),
                -9)
            .toBytes(TimelineKey.BYTES);
    return Arrays.copyOf(stored, stored.length - Integer.BYTES);
  }
}
