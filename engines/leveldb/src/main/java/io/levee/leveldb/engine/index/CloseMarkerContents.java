package io.levee.leveldb.engine.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.store.Crc32c;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The contents of a {@link CloseMarker}. They are text, so that an operator can read them:
 *
 * <pre>
 *   note    = "levee.closed 1", LF            the version of this format
 *             manifest, LF                    what CURRENT named
 *             (name, " ", length, LF)+        that manifest, each log that it needs,
 *                                             and each format 1 value file
 *             "crc32c ", 8 hex digits, LF     CRC-32C of everything before this line
 * </pre>
 *
 * @param manifest the name of the manifest
 * @param lengths the length of each file in bytes, by name
 */
public record CloseMarkerContents(String manifest, SortedMap<String, Long> lengths) {

  private static final String VERSION = "levee.closed 1";
  private static final Pattern FILE =
      Pattern.compile("(MANIFEST-\\d+|\\d+\\.(?:log|values)) (\\d{1,18})");
  private static final int CHECKSUM_LINE_BYTES = "crc32c 00000000\n".length();

  /** Syncs the files of the closed index in {@code directory}, and returns their lengths. */
  static CloseMarkerContents of(Path directory) throws IOException {
    Manifest manifest = Manifest.read(directory);
    manifest.requireWhole();
    String current = current(directory);
    SortedMap<Long, Path> logs = NumberedFiles.in(directory, NumberedFiles.LOG);
    logs.keySet().removeIf(number -> !manifest.needsLog(number));
    List<Path> files = new ArrayList<>(logs.values());
    files.add(directory.resolve(current));
    // Format 1 value files that the migration had to keep.
    files.addAll(NumberedFiles.in(directory, NumberedFiles.VALUES).values());
    TreeMap<String, Long> lengths = new TreeMap<>();
    for (Path file : files) {
      DurableFiles.sync(file);
      lengths.put(file.getFileName().toString(), Files.size(file));
    }
    return new CloseMarkerContents(current, lengths);
  }

  /** The text in {@code CURRENT}, not validated; empty if that file is missing. */
  static String current(Path directory) throws IOException {
    Path current = directory.resolve("CURRENT");
    return Files.exists(current) ? Files.readString(current, ISO_8859_1).strip() : "";
  }

  byte[] toBytes() {
    StringBuilder text = new StringBuilder(VERSION + "\n" + manifest + "\n");
    lengths.forEach((name, bytes) -> text.append(name).append(' ').append(bytes).append('\n'));
    return text.append(checksumLine(text.toString().getBytes(ISO_8859_1)))
        .toString()
        .getBytes(ISO_8859_1);
  }

  /** Parses a marker; empty if it is truncated or damaged. */
  public static Optional<CloseMarkerContents> parse(byte[] bytes) {
    byte[] content = Arrays.copyOf(bytes, Math.max(0, bytes.length - CHECKSUM_LINE_BYTES));
    String checksum = new String(bytes, content.length, bytes.length - content.length, ISO_8859_1);
    List<String> lines = new String(content, ISO_8859_1).lines().toList();
    if (!checksum.equals(checksumLine(content))
        || lines.size() < 3
        || !lines.get(0).equals(VERSION)
        || !NumberedFiles.MANIFEST.matcher(lines.get(1)).matches()) {
      return Optional.empty();
    }
    TreeMap<String, Long> lengths = new TreeMap<>();
    for (String line : lines.subList(2, lines.size())) {
      Matcher file = FILE.matcher(line);
      if (!file.matches()) {
        return Optional.empty();
      }
      lengths.put(file.group(1), Long.valueOf(file.group(2)));
    }
    return Optional.of(new CloseMarkerContents(lines.get(1), lengths));
  }

  /** The newest log; the manifest when no log is needed. Names of equal length order as numbers. */
  String newest() {
    return lengths.keySet().stream()
        .filter(name -> name.endsWith(".log"))
        .reduce((older, newer) -> newer)
        .orElse(manifest);
  }

  private static String checksumLine(byte[] content) {
    return String.format("crc32c %08x\n", Crc32c.of(content));
  }
}
