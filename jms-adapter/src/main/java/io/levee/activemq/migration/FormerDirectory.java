package io.levee.activemq.migration;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The directory of a KahaDB, or of several in one. Once that was copied the file {@value
 * FormerSource#COPIED} is stored in it, a properties file:
 *
 * <pre>
 * target    the store that it was copied to
 * checksum  of what was copied
 * changed   when that was last changed, in milliseconds since 1970, to save looking through it
 * </pre>
 *
 * @param path where it is; it may be missing
 * @param outside the directories of an mKahaDB's stores that are not directly in {@code path}
 */
record FormerDirectory(Path path, List<Path> outside) {

  private static final Pattern JOURNAL =
      Pattern.compile("db-(\\d+)\\.log(?:" + Pattern.quote(JournalBlocker.SET_ASIDE) + ")?");
  private static final int CHUNK = 1 << 20;

  /** Precedes the part of a checksum for {@link #outside}, which earlier releases left out. */
  private static final String OUTSIDE = "+";

  /** A record begins with its length and its type. */
  private static final int HEADER_BYTES = 5;

  private static final int COMMAND = 1;
  private static final int BATCH = 2;
  private static final int END = 0x2d714d61;

  /** The commands for a trace, the producer audit and the map of acknowledgements. */
  private static final Set<Integer> BOOKKEEPING = Set.of(0, 8, 9);

  FormerDirectory(Path path) {
    this(path, List.of());
  }

  /** Whether there is anything: KahaDB would make an empty store where there is none. */
  boolean isUsed() throws IOException {
    return !newestJournals().isEmpty();
  }

  /** The directories in {@link #path} that hold journals. */
  List<Path> stores() throws IOException {
    return newestJournals(inside()).stream().map(Path::getParent).toList();
  }

  /** The directories of {@link #outside} that hold journals. */
  List<Path> outsideStores() throws IOException {
    return newestJournals(outside).stream().map(Path::getParent).toList();
  }

  private List<Path> inside() throws IOException {
    List<Path> directories = new ArrayList<>(listed(path)); // mKahaDB has one for each
    directories.add(path);
    return directories;
  }

  private List<Path> newestJournals() throws IOException {
    return newestJournals(Stream.concat(inside().stream(), outside.stream()).toList());
  }

  /** The last journal of each KahaDB. Opening a KahaDB writes to it. */
  private static List<Path> newestJournals(List<Path> directories) throws IOException {
    List<Path> newest = new ArrayList<>();
    for (Path directory : directories) {
      journals(directory).stream()
          .max(Comparator.comparingLong(FormerDirectory::number))
          .ifPresent(newest::add);
    }
    return newest;
  }

  /** Oldest first. Includes the journals that a retirement has set aside, but not its markers. */
  static List<Path> journals(Path directory) throws IOException {
    return listed(directory).stream()
        .filter(file -> number(file) >= 0 && !file.endsWith(JournalBlocker.LINK))
        .filter(file -> !Files.isDirectory(file))
        .sorted(Comparator.comparingLong(FormerDirectory::number))
        .toList();
  }

  /**
   * Whether the journals in {@code directory} hold only bookkeeping, as in a KahaDB or scheduler
   * store that was only started and stopped. The store is not opened. Unreadable ones may hold
   * more.
   */
  static boolean hasBlankJournals(Path directory) throws IOException {
    for (Path journal : journals(directory)) {
      if (!Files.isRegularFile(journal) || !Files.isReadable(journal) || !isBlank(journal)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isBlank(Path journal) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(journal.toFile(), "r")) {
      for (long at = 0; at + HEADER_BYTES <= file.length(); ) {
        file.seek(at);
        int length = file.readInt();
        if (length == END || (length == 0 && at > 0)) {
          break;
        }
        int type = file.read();
        if (length < HEADER_BYTES
            || !(type == BATCH || (type == COMMAND && BOOKKEEPING.contains(file.read())))) {
          return false;
        }
        at += length;
      }
      return true;
    }
  }

  /** In the order of their names; nothing where there is no directory. */
  static List<Path> listed(Path directory) throws IOException {
    if (!Files.isDirectory(directory) || directory.endsWith("lost+found")) { // a file system's own
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  private static long number(Path file) {
    Matcher journal = JOURNAL.matcher(file.getFileName().toString());
    return journal.matches() ? Long.parseLong(journal.group(1)) : -1;
  }

  /** What tells its contents from others, wherever the directory lies. */
  String checksum() throws IOException {
    List<Path> others = newestJournals(outside);
    return others.isEmpty()
        ? insideChecksum()
        : insideChecksum()
            + OUTSIDE
            + checksum(others, file -> file.subpath(file.getNameCount() - 2, file.getNameCount()));
  }

  private String insideChecksum() throws IOException {
    return checksum(newestJournals(inside()), path::relativize);
  }

  private static String checksum(List<Path> journals, UnaryOperator<Path> name) throws IOException {
    CRC32C sum = new CRC32C();
    for (Path journal : journals) {
      String original = journal.getFileName().toString().replace(JournalBlocker.SET_ASIDE, "");
      sum.update(
          name.apply(journal.resolveSibling(original)).toString().getBytes(StandardCharsets.UTF_8));
      add(journal, sum);
    }
    return Long.toHexString(sum.getValue());
  }

  private static void add(Path file, CRC32C sum) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
    try (FileChannel channel = FileChannel.open(file)) {
      while (channel.read(chunk) >= 0) {
        sum.update(chunk.flip());
        chunk.clear();
      }
    }
  }

  private String changedAtMillis() throws IOException {
    return String.valueOf(
        changedAtMillis(Stream.concat(inside().stream(), outside.stream()).toList()));
  }

  /** When a journal in {@code directories} was last written; 0 if there is none. */
  static long changedAtMillis(List<Path> directories) throws IOException {
    long newest = 0;
    for (Path journal : newestJournals(directories)) {
      newest = Math.max(newest, Files.getLastModifiedTime(journal).toMillis());
    }
    return newest;
  }

  private Properties mark() throws IOException {
    Properties mark = new Properties();
    Path file = path.resolve(FormerSource.COPIED);
    if (Files.exists(file)) {
      try (Reader in = Files.newBufferedReader(file)) {
        mark.load(in);
      }
    }
    return mark;
  }

  /** The checksum of what was last copied. */
  Optional<String> marked() throws IOException {
    return Optional.ofNullable(mark().getProperty("checksum"));
  }

  /** Where it was copied to; empty when it was not, or was used since. */
  Optional<String> target() throws IOException {
    Properties mark = mark();
    String checksum = mark.getProperty("checksum");
    return checksum != null && isStill(checksum)
        ? Optional.of(mark.getProperty("target", "another store"))
        : Optional.empty();
  }

  /** Whether it has what it had when this was its checksum. */
  boolean isStill(String checksum) throws IOException {
    return isMarked(checksum)
        || checksum.equals(checksum.contains(OUTSIDE) ? checksum() : insideChecksum());
  }

  /** Whether it says itself that this was copied, and nobody has touched it since. */
  boolean isMarked(String checksum) throws IOException {
    return checksum.equals(mark().getProperty("checksum")) && hasMarkedTime();
  }

  /** False after a file copy that did not preserve the modification times. */
  boolean hasMarkedTime() throws IOException {
    return changedAtMillis().equals(mark().getProperty("changed"));
  }

  /** Notes that what has this checksum was copied to {@code target}. */
  void mark(String checksum, Path target) throws IOException {
    Properties mark = new Properties();
    mark.setProperty("target", target.toString());
    mark.setProperty("checksum", checksum);
    mark.setProperty("changed", changedAtMillis());
    try (Writer out = Files.newBufferedWriter(path.resolve(FormerSource.COPIED))) {
      mark.store(out, "This store was copied to Levee. Delete this file to allow another copy.");
    }
  }
}
