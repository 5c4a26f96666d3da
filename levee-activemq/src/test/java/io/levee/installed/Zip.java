package io.levee.installed;

import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.fusesource.leveldbjni.internal.NativeDB;

/** The zips that the build has made. */
enum Zip {
  BROKER("levee.zip", ""),
  BROKER_ROCKSDB("levee.zip", "rocksdb"),
  BROKER_REPLICATION("levee.zip", "replication"),
  CLI("levee.cli.zip", ""),
  CLI_ROCKSDB("levee.cli.zip", "rocksdb");

  private final String property;
  private final String variant;

  Zip(String property, String variant) {
    this.property = property;
    this.variant = variant;
  }

  private boolean isForBroker() {
    return property.equals(BROKER.property);
  }

  Zip withRocksDb() {
    return isForBroker() ? BROKER_ROCKSDB : CLI_ROCKSDB;
  }

  /** The variant that an operator of this machine would install. */
  Zip forThisPlatform() {
    try {
      NativeDB.LIBRARY.load();
      return this;
    } catch (LinkageError noLevelDbHere) {
      return withRocksDb();
    }
  }

  Path file() {
    Path plain = Path.of(System.getProperty(property));
    String name = plain.getFileName().toString().replace(".zip", "-" + variant + ".zip");
    return variant.isEmpty() ? plain : plain.resolveSibling(variant).resolve(name);
  }

  /** The directory in the zip that holds the notices and the manual. */
  String notices() {
    return isForBroker() ? "levee/" : CLI.file().getFileName().toString().replace(".zip", "/");
  }

  Archive read() throws IOException {
    return Archive.read(Files.newInputStream(file()));
  }

  /** Writes all files with their permissions below {@code directory}; by default replaces none. */
  void unpackInto(Path directory, CopyOption... options) throws IOException {
    try (FileSystem zip =
            FileSystems.newFileSystem(file(), Map.of("enablePosixFileAttributes", true));
        Stream<Path> entries = Files.walk(zip.getPath("/"))) {
      for (Path entry : entries.filter(Files::isRegularFile).toList()) {
        Path target = directory.resolve(entry.toString().substring(1));
        Files.createDirectories(target.getParent());
        Files.copy(entry, target, options);
        Files.setPosixFilePermissions(target, Files.getPosixFilePermissions(entry));
      }
    }
  }
}
