package io.levee.leveldb.archive.read;

import static io.levee.testkit.fuzz.Outcomes.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.RestoredState;
import io.levee.store.Bytes;
import io.levee.testkit.fuzz.Outcomes;
import io.levee.testkit.fuzz.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Fuzzes the names of an archive's files and directories. Line N of the input is the path of the
 * sample's file N, and further lines are copies. Whatever is restored must be right.
 */
public final class ArchiveNameFuzzer {

  /** Two bases with a gap between them, overlapping files, and a timeline that replaced it. */
  private static final SampleArchive SAMPLE =
      new SampleArchive()
          .run(1, 2)
          .base(1)
          .commits(2, 3)
          .commits(3, 4)
          .run(1, 7)
          .gap(5, 6)
          .base(6)
          .commits(7, 8)
          .retiredAt(8)
          .run(2, 10)
          .base(9);

  private static final List<byte[]> CONTENTS = List.copyOf(SAMPLE.files.values());

  /** Keeps a path inside the archive, and valid on every system. */
  private static final Pattern PATH =
      Pattern.compile("([0-9a-z-]{4,80}/){0,4}[0-9a-z-]{4,90}(\\.[a-z]{1,9})?");

  private static final List<RestorePoint> POINTS =
      List.of(
          RestorePoint.NEWEST,
          RestorePoint.ofCommit(4),
          RestorePoint.ofCommit(5).onTimeline("00000001"),
          RestorePoint.at(Instant.ofEpochMilli(2)),
          RestorePoint.at(Instant.ofEpochMilli(7)));

  private ArchiveNameFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    Outcomes.allowNoError(() -> restoredCommits(input));
  }

  /** Returns the commits of the points that were not refused. */
  static List<Long> restoredCommits(byte[] input) throws IOException {
    SampleArchive renamed = new SampleArchive();
    List<String> lines = new String(input, ISO_8859_1).lines().toList();
    for (int i = 0; i < Math.min(lines.size(), 2 * CONTENTS.size()); i++) {
      String path = lines.get(i);
      if (PATH.matcher(path).matches()
          && renamed.files.keySet().stream()
              .noneMatch(other -> other.startsWith(path + "/") || path.startsWith(other + "/"))) {
        renamed.files.put(path, CONTENTS.get(i % CONTENTS.size()));
      }
    }
    List<Long> commits = new ArrayList<>();
    try (Scratch scratch = Scratch.create()) {
      Path archive = renamed.writeTo(scratch.directory());
      SampleArchive.verify(archive);
      for (RestorePoint point : POINTS) {
        Map<Bytes, Bytes> state = new HashMap<>();
        Optional<RestoredState> restored = SampleArchive.replay(archive, point, state);
        if (restored.isPresent()) {
          long commit = restored.get().commitNumber();
          check(state.equals(SampleArchive.state(commit)), "the wrong state for " + point);
          check(restored.get().committedAt().toEpochMilli() == commit, "the wrong time");
          check(commit == point.commit().orElse(commit), "another commit than " + point);
          check(
              point.time().filter(restored.get().committedAt()::isAfter).isEmpty(),
              "a later commit than " + point);
          commits.add(commit);
        }
      }
    }
    return commits;
  }

  /** The sample's own names. */
  public static List<byte[]> seeds() {
    return List.of(String.join("\n", SAMPLE.files.keySet()).getBytes(ISO_8859_1));
  }
}
