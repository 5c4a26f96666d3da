package io.levee.installed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A zip or jar file and its sorted file names. Contents are read on demand, as some are large. */
record Archive(Path path, List<String> files) {

  /** The broker's small zip, whose files are in all variants. */
  static Archive released() throws IOException {
    return Zip.BROKER.read();
  }

  static Archive read(Path path) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(path);
        Stream<Path> files =
            Files.find(zip.getPath("/"), Integer.MAX_VALUE, (file, kind) -> kind.isRegularFile())) {
      return new Archive(path, files.map(file -> file.toString().substring(1)).sorted().toList());
    }
  }

  byte[] bytes(String name) {
    try (FileSystem zip = FileSystems.newFileSystem(path)) {
      return Files.readAllBytes(zip.getPath(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String text(String name) {
    return new String(bytes(name), UTF_8);
  }

  /** Returns the file names of a jar inside this archive. */
  List<String> filesOf(String jar) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(path)) {
      return read(zip.getPath(jar)).files();
    }
  }
}
