package io.levee.installed;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.fusesource.leveldbjni.internal.NativeDB;

/** The zips that the build has made. */
enum Zip {
  BROKER("levee.zip", false),
  BROKER_ROCKSDB("levee.zip", true),
  CLI("levee.cli.zip", false),
  CLI_ROCKSDB("levee.cli.zip", true);

  private final String property;
  private final boolean rocksDb;

  Zip(String property, boolean rocksDb) {
    this.property = property;
    this.rocksDb = rocksDb;
  }

  Zip withRocksDb() {
    return this == BROKER || this == BROKER_ROCKSDB ? BROKER_ROCKSDB : CLI_ROCKSDB;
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
    String variant = plain.getFileName().toString().replace(".zip", "-rocksdb.zip");
    return rocksDb ? plain.resolveSibling("rocksdb").resolve(variant) : plain;
  }

  /** The directory in the zip that holds the notices and the manual. */
  String notices() {
    return this == BROKER || this == BROKER_ROCKSDB
        ? "levee/"
        : CLI.file().getFileName().toString().replace(".zip", "/");
  }

  Archive read() throws IOException {
    return Archive.read(Files.newInputStream(file()));
  }

  /** Writes all files with their permissions below {@code directory}, and replaces none. */
  void unpackInto(Path directory) throws IOException {
    try (FileSystem zip =
            FileSystems.newFileSystem(file(), Map.of("enablePosixFileAttributes", true));
        Stream<Path> entries = Files.walk(zip.getPath("/"))) {
      for (Path entry : entries.filter(Files::isRegularFile).toList()) {
        Path target = directory.resolve(entry.toString().substring(1));
        Files.createDirectories(target.getParent());
        Files.copy(entry, target);
        Files.setPosixFilePermissions(target, Files.getPosixFilePermissions(entry));
      }
    }
  }
}
