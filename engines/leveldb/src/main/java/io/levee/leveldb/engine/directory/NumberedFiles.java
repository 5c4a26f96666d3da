package io.levee.leveldb.engine.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names and lists the files whose names contain a number. */
public final class NumberedFiles {

  public static final Pattern LOG = Pattern.compile("(\\d+)\\.log");
  public static final Pattern MIRROR = Pattern.compile("(\\d+)\\.mirror");
  public static final Pattern MANIFEST = Pattern.compile("MANIFEST-(\\d+)");
  public static final Pattern TABLE = Pattern.compile("(\\d+)\\.(?:sst|ldb)");

  public static final Pattern VALUES = Pattern.compile("(\\d+)\\.values");

  public static final Pattern SEGMENT = Pattern.compile("segment-(\\d{1,18})");
  public static final Pattern SPARE = Pattern.compile("levee\\.spare\\.(\\d{1,18})");

  private NumberedFiles() {}

  /** The name of a segment of the commit log. */
  public static String segmentName(long number) {
    String digits = Long.toString(number);
    return "segment-" + "0".repeat(Math.max(0, 10 - digits.length())) + digits;
  }

  /** The name of a file that is about to become a segment. */
  public static String spareName(long number) {
    return "levee.spare." + number;
  }

  /** The name of one of the index's WAL files. */
  public static String logName(long number) {
    return String.format(Locale.ROOT, "%06d.log", number);
  }

  /** Returns the files in {@code directory} that match {@code name}, by number. */
  public static SortedMap<Long, Path> in(Path directory, Pattern name) throws IOException {
    SortedMap<Long, Path> byNumber = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(file -> {
        Matcher matcher = name.matcher(file.getFileName().toString());
        if (matcher.matches()) {
          byNumber.put(Long.valueOf(matcher.group(1)), file);
        }
      });
    }
    return byNumber;
  }
}
