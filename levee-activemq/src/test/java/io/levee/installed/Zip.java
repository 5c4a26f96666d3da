package io.levee.installed;

import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** The zips that the build has made. */
enum Zip {
  BROKER("levee.zip", ""),
  BROKER_ROCKSDB("levee.zip", "rocksdb"),
  BROKER_REPLICATION("levee.zip", "replication"),
  BROKER_ACTIVEMQ5("levee.zip", "activemq5"),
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

  /** This small zip, or its RocksDB variant if this machine needs that. */
  Zip forThisPlatform() {
    return Platform.hasLevelDb() ? this : withRocksDb();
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
    return Archive.read(file());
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
