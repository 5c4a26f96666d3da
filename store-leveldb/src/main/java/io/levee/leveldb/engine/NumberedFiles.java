package io.levee.leveldb.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Files that are named by a number, in its order. */
final class NumberedFiles {

  static final Pattern LOG = Pattern.compile("(\\d+)\\.log");
  static final Pattern MIRROR = Pattern.compile("(\\d+)\\.mirror");
  static final Pattern MANIFEST = Pattern.compile("MANIFEST-(\\d+)");
  static final Pattern TABLE = Pattern.compile("(\\d+)\\.(?:sst|ldb)");

  static final Pattern VALUES = Pattern.compile("(\\d+)\\.values");

  private NumberedFiles() {}

  /** The name of the log with that number. */
  static String logName(long number) {
    return String.format(Locale.ROOT, "%06d.log", number);
  }

  /** The files in {@code directory} whose name is {@code name}. */
  static SortedMap<Long, Path> in(Path directory, Pattern name) throws IOException {
    SortedMap<Long, Path> byNumber = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(
          file -> {
            Matcher matcher = name.matcher(file.getFileName().toString());
            if (matcher.matches()) {
              byNumber.put(Long.valueOf(matcher.group(1)), file);
            }
          });
    }
    return byNumber;
  }
}
