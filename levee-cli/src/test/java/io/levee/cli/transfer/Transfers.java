package io.levee.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.Levee;
import io.levee.cli.Levee.Result;
import io.levee.cli.console.Exit;
import io.levee.leveldb.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs the commands and reads their files. */
final class Transfers {

  static final StoreOptions OPTIONS =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withHousekeepingIntervalMillis(0);

  private Transfers() {}

  static Result succeed(Object... args) {
    return Levee.run(args).assertDone();
  }

  /** Returns the one line of the error. */
  static String fail(Object... args) {
    Result result = Levee.run(args);
    assertThat(result.status()).as("%s", result).isEqualTo(Exit.FAILED);
    assertThat(result.out()).isEmpty();
    return result.err().get(result.err().size() - 1);
  }

  static Path write(Path directory, String... lines) throws IOException {
    return Files.writeString(
        Files.createTempFile(directory, "in", ".jsonl"),
        String.join("\n", lines).replace('\'', '"') + "\n");
  }

  /** Imports {@code lines} from a new file in {@code directory}. */
  static Result importLines(Path directory, Path store, String... lines) throws IOException {
    return succeed("import", write(directory, lines), store);
  }

  /** Checks the store, exports it and returns the records between the header and the end. */
  static List<String> records(Path store, Object... options) throws IOException {
    succeed("check", store);
    Path file = Files.createTempFile(store.getParent(), "out", ".jsonl");
    succeed(Stream.concat(Stream.of("export", store, file), Stream.of(options)).toArray());
    List<String> lines = Files.readAllLines(file);
    return lines.subList(1, lines.size() - 1);
  }

  /** The records without the sequence numbers, which an import reassigns. */
  static List<String> renumbered(List<String> records) {
    return records.stream()
        .map(line -> line.replaceAll(",\"(sequence|firstPending)\":\\d+", ""))
        .toList();
  }

  /** The name, size and time of every file. */
  static List<String> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .sorted()
          .map(Path::toFile)
          .map(file -> file + " " + file.length() + " " + file.lastModified())
          .toList();
    }
  }
}
