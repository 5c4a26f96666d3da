package io.levee.compatibility;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Reads and writes file trees as maps from relative path to content. */
public final class Archives {
  private Archives() {}

  /** Reads a directory or a zip file. */
  public static Map<String, byte[]> read(Path source) throws IOException {
    if (!Files.isDirectory(source)) {
      try (FileSystem zip = FileSystems.newFileSystem(source)) {
        return read(zip.getPath("/"));
      }
    }
    Map<String, byte[]> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(source)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        files.put(source.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    return files;
  }

  /** Copies the files of {@code archive} into {@code directory}. */
  public static void unpack(Path archive, Path directory) throws IOException {
    for (Map.Entry<String, byte[]> file : read(archive).entrySet()) {
      Path target = directory.resolve(file.getKey());
      Files.createDirectories(target.getParent());
      Files.write(target, file.getValue());
    }
  }

  /** Writes a reproducible zip file, and fails if it exists. */
  public static void create(Path target, Map<String, byte[]> files) throws IOException {
    try (ZipOutputStream zip =
        new ZipOutputStream(Files.newOutputStream(target, StandardOpenOption.CREATE_NEW))) {
      for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(LocalDateTime.of(2020, 1, 1, 0, 0));
        zip.putNextEntry(entry);
        zip.write(file.getValue());
      }
    }
  }
}
