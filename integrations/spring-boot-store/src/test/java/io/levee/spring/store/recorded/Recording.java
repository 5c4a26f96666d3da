package io.levee.spring.store.recorded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies of the compatibility gate's service directories. */
final class Recording {
  static final String CLOSED = "closed-0432d9b";
  static final String IN_DOUBT = "in-doubt-0432d9b";

  private static final Path ALL =
      Path.of("../../testing/compatibility/src/test/resources/services");

  private Recording() {}

  static void unpack(String name, Path directory) throws IOException {
    Files.createDirectories(directory);
    try (FileSystem zip = FileSystems.newFileSystem(ALL.resolve(name + ".zip"));
        Stream<Path> files = Files.walk(zip.getPath("/"))) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, directory.resolve(file.toString().substring(1)));
      }
    }
  }

  static List<Path> logEntries(Path levee) throws IOException {
    try (Stream<Path> files = Files.walk(levee.resolve("transaction-log"))) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** Makes the copy's log name another database: its user, address, system, instance and time. */
  static void relocate(Path levee, String... fields) throws IOException {
    byte[] location =
        Stream.of(fields)
            .map(field -> URLEncoder.encode(field, UTF_8))
            .collect(Collectors.joining(" ", "levee-1 ", "\0"))
            .getBytes(UTF_8);
    for (Path entry : logEntries(levee)) {
      byte[] old = Files.readAllBytes(entry);
      int start = new String(old, ISO_8859_1).indexOf("levee-1 ");
      int end = start + padded(ByteBuffer.wrap(old).getInt(start - 4));
      ByteBuffer changed = ByteBuffer.allocate(start + padded(location.length) + old.length - end);
      changed.put(old, 0, start - 4).putInt(location.length).put(location);
      changed.position(start + padded(location.length)).put(old, end, old.length - end);
      Files.write(entry, changed.array());
    }
  }

  private static int padded(int length) {
    return (length + 3) / 4 * 4;
  }
}
