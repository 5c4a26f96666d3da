package io.levee.faults.shared;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Lists the changes below a directory on the server, without knowing the store's layout. A change
 * is a name that appears ({@code +}) or disappears ({@code -}), or the first write to a file
 * ({@code ~}).
 */
final class ExportWatcher implements AutoCloseable {

  private final Path root;
  private final WatchService service;
  private final Map<WatchKey, Path> directories = new HashMap<>();
  private final Set<Path> written = new HashSet<>();

  ExportWatcher(Path root) throws IOException {
    this.root = root;
    service = root.getFileSystem().newWatchService();
    watch(root);
  }

  /** Returns the changes since the last call. If there is no event yet, waits for one. */
  List<String> poll(Duration limit) throws IOException, InterruptedException {
    List<String> changes = new ArrayList<>();
    WatchKey key = service.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
    for (; key != null; key = service.poll()) {
      for (WatchEvent<?> event : key.pollEvents()) {
        if (event.context() instanceof Path name) {
          Path file = directories.get(key).resolve(name);
          if (event.kind().equals(ENTRY_CREATE)) {
            changes.add("+" + root.relativize(file));
            watch(file);
          } else if (event.kind().equals(ENTRY_DELETE)) {
            changes.add("-" + root.relativize(file));
          } else if (written.add(file)) {
            changes.add("~" + root.relativize(file));
          }
        } else {
          changes.add("(overflow)");
        }
      }
      key.reset();
    }
    return changes;
  }

  private void watch(Path directory) throws IOException {
    if (!Files.isDirectory(directory, NOFOLLOW_LINKS)) {
      return;
    }
    try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
      directories.put(
          directory.register(service, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY), directory);
      for (Path child : children) {
        watch(child);
      }
    } catch (NoSuchFileException | NotDirectoryException e) {
      // An owner has removed or renamed it meanwhile, which its parent reports.
    }
  }

  @Override
  public void close() throws IOException {
    service.close();
  }
}
