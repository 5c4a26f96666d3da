package io.levee.leveldb.archive.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.leveldb.archive.files.ArchiveFile.Kind;
import io.levee.leveldb.key.TimelineRecord.Run;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The listing of one run's directory. */
final class RunFiles {

  private static final int MAX_WRITER_BYTES = 1_000;

  final Run run;
  final Path directory;
  final List<Span> spans = new ArrayList<>();
  final List<ArchiveFile> bases = new ArrayList<>();
  final List<ArchiveFile> gaps = new ArrayList<>();
  final List<ArchiveFile> damaged = new ArrayList<>();
  final List<Path> pieceDirectories = new ArrayList<>();

  final NavigableSet<Long> baseStarts = new TreeSet<>();

  // Of all files, also the damaged ones.
  long lastCommit;
  int lastLink;
  long firstTimeMillis = Long.MAX_VALUE;
  long lastTimeMillis = Long.MIN_VALUE;

  /** Files in {@code unusable} are listed as {@link #damaged}. */
  RunFiles(Run run, Path directory, Set<Path> unusable) throws IOException {
    this(run, directory, unusable, Integer.MAX_VALUE);
  }

  /** Lists the commit files of only the newest {@code maxHours}. */
  RunFiles(Run run, Path directory, Set<Path> unusable, int maxHours) throws IOException {
    this.run = run;
    this.directory = directory;
    lastCommit = run.firstCommit() - 1;
    lastLink = run.previousLink();
    for (ArchiveFile file : list(directory)) {
      if (file.kind() != Kind.COMMITS && admit(file, unusable)) {
        (file.kind() == Kind.BASE ? bases : gaps).add(file);
      }
    }
    bases.forEach(base -> baseStarts.add(base.first()));
    List<Path> hours = new ArrayList<>();
    for (Path entry : Layout.list(directory)) {
      if (entry.getFileName().toString().startsWith(Layout.PIECES)) {
        pieceDirectories.add(entry);
      } else if (!Files.isRegularFile(entry)) {
        hours.add(entry);
      }
    }
    for (Path hour : hours.subList(Math.max(0, hours.size() - maxHours), hours.size())) {
      addHour(listGrowing(hour), unusable);
    }
  }

  /** Empty if an earlier release wrote the run. */
  Optional<String> writer() {
    Path file = directory.resolve(Layout.WRITER);
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Optional.of(new String(in.readNBytes(MAX_WRITER_BYTES), UTF_8).strip())
          .filter(name -> !name.isEmpty());
    } catch (IOException e) {
      return Optional.of("an unknown writer (" + e + ")");
    }
  }

  boolean isEmpty() {
    return firstTimeMillis == Long.MAX_VALUE;
  }

  private boolean admit(ArchiveFile file, Set<Path> unusable) {
    firstTimeMillis = Math.min(firstTimeMillis, file.timeMillis());
    if (file.last() >= lastCommit) {
      lastCommit = file.last();
      lastLink = file.link();
      lastTimeMillis = file.timeMillis();
    }
    lastTimeMillis = lastTimeMillis == Long.MIN_VALUE ? file.timeMillis() : lastTimeMillis;
    if (unusable.contains(file.path())) {
      damaged.add(file);
      return false;
    }
    return true;
  }

  private void addHour(List<ArchiveFile> files, Set<Path> unusable) {
    Span span = null;
    for (ArchiveFile file : files) {
      if (file.kind() != Kind.COMMITS || !admit(file, unusable)) {
        continue;
      }
      if (span != null && continues(span, file)) {
        span = span.with(file);
        spans.set(spans.size() - 1, span);
      } else {
        span =
            new Span(
                file.first(),
                file.timeMillis(),
                file,
                file.bytes(),
                file.diskBytes() + ArchiveFile.BLOCK_BYTES);
        spans.add(span);
      }
    }
  }

  /**
   * A span ends where a base begins, so that retention deletes whole spans, and where the clock was
   * set back, so that its last time is its highest.
   */
  private boolean continues(Span span, ArchiveFile file) {
    return file.first() <= span.last() + 1
        && (file.last() <= span.last()
            || (file.timeMillis() >= span.newest().timeMillis()
                && baseStarts.subSet(span.last(), file.last()).isEmpty()));
  }

  /** A listing can miss a file that appears meanwhile, and yet show the one after it. */
  private static List<ArchiveFile> listGrowing(Path directory) throws IOException {
    List<ArchiveFile> files = list(directory);
    for (int i = 1; i < files.size(); i++) {
      if (files.get(i).first() > files.get(i - 1).last() + 1) {
        long newest = files.getLast().first();
        return list(directory).stream().filter(file -> file.first() <= newest).toList();
      }
    }
    return files;
  }

  /** The archive's files in {@code directory}, in commit order. */
  static List<ArchiveFile> list(Path directory) throws IOException {
    List<ArchiveFile> files = new ArrayList<>();
    for (Path path : Layout.list(directory)) {
      try {
        BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
        if (found.isRegularFile()) { // opening a pipe would block
          ArchiveFile.parse(path, found.size()).ifPresent(files::add);
        }
      } catch (NoSuchFileException deletedMeanwhile) {
        // Retention has removed it, or a tool has renamed it.
      }
    }
    files.sort(ArchiveFile.ORDER);
    return files;
  }
}
