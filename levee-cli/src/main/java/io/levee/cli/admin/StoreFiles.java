package io.levee.cli.admin;

import io.levee.leveldb.engine.directory.StoreDirectory;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.TreeMap;

/** Adds up a store's files by type. A running store deletes files meanwhile; those are skipped. */
final class StoreFiles extends SimpleFileVisitor<Path> {

  private final Path store;
  private final Map<String, Long> bytes = new TreeMap<>();

  private StoreFiles(Path store) {
    this.store = store;
  }

  static Map<String, Long> bytesByType(Path store) throws IOException {
    StoreFiles files = new StoreFiles(store);
    Files.walkFileTree(store.resolve("."), files); // the dot enters a path that is a symbolic link
    return files.bytes;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    // levee.retained has second names of a killed store's index files.
    if (Files.isRegularFile(file) && !file.getParent().endsWith("levee.retained")) {
      try {
        add(file);
      } catch (IOException e) {
        return visitFileFailed(file, e);
      }
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
    if (e instanceof NoSuchFileException) {
      return FileVisitResult.CONTINUE;
    }
    throw e;
  }

  private void add(Path file) throws IOException {
    // On a network mount, a subdirectory holds the files of a store that is open or was killed.
    Path first = store.resolve(store.relativize(file).getName(0));
    Path home = StoreDirectory.isOwnerDirectory(first.getFileName().toString()) ? first : store;
    String name = home.relativize(file).toString();
    if (name.startsWith("levee.damaged.")) {
      bytes.merge("damaged originals", Files.size(file), Long::sum);
    } else if (!name.startsWith("levee.kept")) {
      bytes.merge(use(file), Files.size(file), Long::sum);
    } else if (!isSameFile(
        home.resolve(file.getFileName().toString().replace("dropped-", "")), file)) {
      bytes.merge("kept for repair", Files.size(file), Long::sum);
    }
  }

  /** A kept link takes no space while the store still has the file. */
  private static boolean isSameFile(Path own, Path kept) throws IOException {
    return Files.exists(own) && Files.isSameFile(own, kept);
  }

  private static String use(Path file) {
    String name = file.getFileName().toString();
    if (name.endsWith(".sst") || name.endsWith(".ldb")) {
      return "tables";
    }
    if (name.endsWith(".log") || name.endsWith(".mirror") || name.startsWith("segment-")) {
      return "log";
    }
    if (name.endsWith(".values")) {
      return "large bodies";
    }
    if (name.equals("levee.ballast")) {
      return "reserve";
    }
    return file.getParent().getFileName().toString().equals("levee.native")
        ? "native library"
        : "other";
  }
}
