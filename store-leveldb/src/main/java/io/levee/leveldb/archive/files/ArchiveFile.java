package io.levee.leveldb.archive.files;

import io.levee.leveldb.key.TimelineRecord;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the name of a file in an archive says: {@code FIRST-LAST-TIME-LINK.KIND}. Listing an archive
 * therefore reads no file.
 *
 * @param first the first commit. For a base, the last commit before its scan began
 * @param last the last commit. For a base, the first commit that it can restore
 * @param timeMillis the time of {@code last}
 * @param link the link of {@code last}
 */
public record ArchiveFile(
    Path path, Kind kind, long first, long last, long timeMillis, int link, long bytes) {

  /** What a file holds. */
  public enum Kind {
    /** Consecutive commits. */
    COMMITS,
    /** The manifest of a base backup. */
    BASE,
    /** Nothing: the store has given up on archiving these commits. */
    GAP
  }

  /**
   * The usual block, and the least that a file or directory takes. The size that a file system
   * reports is of no use: NFS gives its transfer size, and ZFS its largest record.
   */
  public static final int BLOCK_BYTES = 4096;

  static final Comparator<ArchiveFile> ORDER =
      Comparator.comparingLong(ArchiveFile::first).thenComparingLong(ArchiveFile::last);

  private static final Pattern NAME =
      Pattern.compile("(\\d{12,18})-(\\d{12,18})-(\\d{1,18})-([0-9a-f]{8})\\.(commits|base|gap)");

  /** The name of a file that begins with {@code first} and ends with {@code last}. */
  public static String name(Kind kind, long first, TimelineRecord.Commit last) {
    return String.join(
            "-",
            number(first),
            number(last.number()),
            Long.toString(last.timeMillis()),
            hex(last.link()))
        + "."
        + kind.name().toLowerCase(Locale.ROOT);
  }

  static String number(long commit) {
    return String.format(Locale.ROOT, "%012d", commit);
  }

  /** The form of ids and links in names. */
  public static String hex(int value) {
    return HexFormat.of().toHexDigits(value);
  }

  /** Empty for any other name, such as that of a file which is still being copied. */
  static Optional<ArchiveFile> parse(Path path, long bytes) {
    Matcher name = NAME.matcher(path.getFileName().toString());
    if (!name.matches()) {
      return Optional.empty();
    }
    return Optional.of(
            new ArchiveFile(
                path,
                Kind.valueOf(name.group(5).toUpperCase(Locale.ROOT)),
                Long.parseLong(name.group(1)),
                Long.parseLong(name.group(2)),
                Long.parseLong(name.group(3)),
                HexFormat.fromHexDigits(name.group(4)),
                bytes))
        .filter(file -> file.first <= file.last);
  }

  /** Rounds a file's length up to whole blocks. */
  public static long onDisk(long length) {
    return (length + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
  }

  public long diskBytes() {
    return onDisk(bytes);
  }

  /** The time of {@link #last}. */
  public Instant time() {
    return Instant.ofEpochMilli(timeMillis);
  }
}
