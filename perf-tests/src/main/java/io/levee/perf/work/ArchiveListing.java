package io.levee.perf.work;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the names of an archive's files say. It uses none of Levee's code, so it sees what a tool
 * that copies the archive would see.
 *
 * @param files all of them, also the unfinished ones
 */
public record ArchiveListing(Set<Path> files) {

  private static final Pattern NAME = Pattern.compile("\\d+-(\\d+)-\\d+-\\p{XDigit}+\\.(\\w+)");

  /** Lists an archive, which may be growing or not exist yet. */
  public static ArchiveListing of(Path archive) throws IOException {
    Set<Path> files = new HashSet<>();
    Files.walkFileTree(
        archive,
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.add(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (e instanceof NoSuchFileException) { // a temporary file was renamed
              return FileVisitResult.CONTINUE;
            }
            throw e;
          }
        });
    return new ArchiveListing(files);
  }

  /** Returns the newest commit in a complete file, or 0. */
  public long lastCommit() {
    return Stream.concat(lastCommits("commits").stream(), bases().stream()).reduce(0L, Math::max);
  }

  /** Returns the first commit that each base can restore, in ascending order. */
  public List<Long> bases() {
    return lastCommits("base");
  }

  /** Returns the number of recorded gaps. */
  public int gaps() {
    return lastCommits("gap").size();
  }

  private List<Long> lastCommits(String kind) {
    return files.stream()
        .map(file -> NAME.matcher(file.getFileName().toString()))
        .filter(name -> name.matches() && name.group(2).equals(kind))
        .map(name -> Long.valueOf(name.group(1)))
        .sorted()
        .toList();
  }
}
