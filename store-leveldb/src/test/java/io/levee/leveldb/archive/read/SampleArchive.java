package io.levee.leveldb.archive.read;

import static io.levee.testkit.fuzz.Outcomes.check;

import io.levee.engine.EngineException;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.RestoredState;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.ArchiveFile.Kind;
import io.levee.leveldb.archive.files.CommitFile;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.leveldb.engine.backup.PieceId;
import io.levee.leveldb.key.TimelineRecord.Commit;
import io.levee.leveldb.key.TimelineRecord.Run;
import io.levee.store.Bytes;
import io.levee.store.Crc32c;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A tiny archive in memory, for the fuzz targets to change. Commit N sets the key {@code {1}} to
 * {@code {N}}, and has the time N and the link N.
 */
final class SampleArchive {

  static final UUID STORE = new UUID(7, 8);

  /** The contents of each file, by its path with slashes. */
  final Map<String, byte[]> files = new LinkedHashMap<>();

  private String run;

  static Commit commit(int number) {
    return new Commit(number, number, number - 1, number);
  }

  /** The state after a commit, as {@link #replay} builds it. */
  static Map<Bytes, Bytes> state(long commit) {
    return Map.of(Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[] {(byte) commit}));
  }

  static byte[] piece(int commit) {
    return new byte[] {0, 0, 0, 1, 1, 0, 0, 0, 1, (byte) commit};
  }

  static byte[] commitFile(int first, int last) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try {
      CommitFile.Writer writer = new CommitFile.Writer(file);
      for (int number = first; number <= last; number++) {
        writer.begin(commit(number));
        writer.put(new byte[] {1}, new byte[] {(byte) number});
        writer.delete(new byte[] {2});
      }
      writer.finish();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file.toByteArray();
  }

  /** A reader checks only the second half of a piece's name. */
  static PieceId idOf(byte[] piece) {
    return new PieceId("0".repeat(64) + "-" + ArchiveFile.hex(Crc32c.of(piece)), piece.length);
  }

  static byte[] manifest(int commit, byte[] piece) {
    return new BackupManifest(
            STORE,
            commit,
            Instant.ofEpochMilli(commit),
            "",
            Optional.of("a b"),
            List.of(idOf(piece)))
        .encode();
  }

  /** Begins the run that the next files belong to. */
  SampleArchive run(int timeline, int firstCommit) {
    Run next = new Run(timeline, firstCommit, firstCommit - 1, firstCommit);
    run = STORE + "/" + Layout.ofRun(Path.of(""), next) + "/";
    return this;
  }

  SampleArchive base(int commit) {
    return base(commit, manifest(commit, piece(commit)), piece(commit));
  }

  SampleArchive base(int commit, byte[] manifest, byte[] piece) {
    files.put(run + ArchiveFile.name(Kind.BASE, commit, commit(commit)), manifest);
    files.put(run + Layout.ofPieces(Path.of(""), commit) + "/" + idOf(piece).name(), piece);
    return this;
  }

  SampleArchive commits(int first, int last) {
    return commits(first, commit(last), commitFile(first, last));
  }

  SampleArchive commits(int first, Commit named, byte[] file) {
    files.put(run + "hour/" + ArchiveFile.name(Kind.COMMITS, first, named), file);
    return this;
  }

  SampleArchive gap(int first, int last) {
    files.put(run + ArchiveFile.name(Kind.GAP, first, commit(last)), new byte[0]);
    return this;
  }

  SampleArchive retiredAt(int last) {
    files.put(run + "%012d.retired".formatted(last), new byte[0]);
    return this;
  }

  Path writeTo(Path archive) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path path = archive.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, file.getValue());
    }
    return archive;
  }

  /** Returns the report, or empty after a refusal. */
  static Optional<ArchiveReport> verify(Path archive) {
    try {
      return Optional.of(StoreArchive.verify(archive, ProgressListener.NONE));
    } catch (StoreException e) {
      check(
          e.code() == StoreException.Code.DIRECTORY_UNUSABLE
              && e.getCause() instanceof EngineException,
          "verify failed with " + e);
      return Optional.empty();
    }
  }

  /** Replays into {@code state}. Returns empty after a refusal. */
  static Optional<RestoredState> replay(Path archive, RestorePoint point, Map<Bytes, Bytes> state)
      throws IOException {
    Replay.Target target =
        replay -> {
          state.clear();
          replay.forEachChange((key, value) ->
              state.compute(
                  Bytes.wrap(key), (same, old) -> value == null ? null : Bytes.wrap(value)));
          return List.of();
        };
    try {
      return Optional.of(Replay.run(archive, point, ProgressListener.NONE, target));
    } catch (EngineException e) {
      check(
          e.code() == EngineException.Code.CORRUPT || e.code() == EngineException.Code.DIRECTORY,
          "a replay failed with " + e);
      return Optional.empty();
    }
  }
}
