package io.levee.leveldb.tools.repair;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.LostMessage;
import io.levee.store.PlainText;
import io.levee.store.RepairReport;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the list of losses as JSON Lines. The file is created with its first line. */
public final class LostFile implements Consumer<LostMessage>, Closeable {

  private static final Pattern LISTS = Pattern.compile("levee\\.lost\\.(\\d{1,9}\\.)?jsonl");

  private final Path store;
  private FileOutputStream file;
  private Writer out;

  /** For the new store in {@code store}. */
  public LostFile(Path store) {
    this.store = store;
  }

  /**
   * Appends a line.
   *
   * @throws UncheckedIOException if it cannot be written
   */
  @Override
  public void accept(LostMessage loss) {
    StringJoiner line = new StringJoiner(",", "{", "}\n");
    loss.fields().forEach((name, value) -> line.add('"' + name + "\":" + json(value)));
    try {
      if (file == null) {
        file = new FileOutputStream(store.resolve(RepairReport.LOST_FILE).toFile());
        out = new BufferedWriter(new OutputStreamWriter(file, UTF_8));
      }
      out.write(line.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String json(Object value) {
    return value instanceof String text
        ? '"' + PlainText.of(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"'
        : String.valueOf(value);
  }

  /**
   * Copies the lists of earlier repairs from the damaged store, which the operator will delete.
   * They become {@code levee.lost.N.jsonl}, oldest first. Returns a sentence about each.
   */
  public List<String> keepEarlier(Path source) throws IOException {
    List<Path> lists;
    try (Stream<Path> files = Files.list(source)) {
      lists =
          files
              .filter(path -> LISTS.matcher(path.getFileName().toString()).matches())
              .sorted(Comparator.comparingLong(LostFile::age))
              .toList();
    }
    List<String> sentences = new ArrayList<>();
    for (Path list : lists) {
      String name = "levee.lost." + (sentences.size() + 1) + ".jsonl";
      try (FileOutputStream copy = new FileOutputStream(store.resolve(name).toFile())) {
        Files.copy(list, copy);
        copy.getFD().sync();
        sentences.add("The losses of an earlier repair are listed in " + name + ".");
      } catch (IOException e) { // the list may be on the damaged part of the disk
        Files.deleteIfExists(store.resolve(name));
        sentences.add(
            "Cannot copy %s, the list of an earlier repair: %s. Keep the original."
                .formatted(list.getFileName(), e));
      }
    }
    return sentences;
  }

  private static long age(Path list) {
    String number = list.getFileName().toString().replaceAll("\\D", "");
    return number.isEmpty() ? Long.MAX_VALUE : Long.parseLong(number);
  }

  /** Syncs and closes the file. */
  @Override
  public void close() throws IOException {
    if (file != null) {
      try (FileOutputStream open = file) {
        out.flush();
        open.getFD().sync();
      }
    }
  }
}
