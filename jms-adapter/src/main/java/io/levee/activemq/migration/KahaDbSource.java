package io.levee.activemq.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;

/** KahaDB or mKahaDB in {@code copyFrom}. */
final class KahaDbSource implements FormerSource {

  private final PersistenceAdapter adapter;
  private final BrokerService broker;
  private final Path root;
  private FormerLock lock;

  /** {@code broker} may be null. */
  KahaDbSource(PersistenceAdapter adapter, BrokerService broker) {
    this.adapter = adapter;
    this.broker = broker;
    this.root = adapter.getDirectory().toPath().toAbsolutePath();
  }

  /** Not kept, because a broker can add stores until the lock is taken. */
  private FormerDirectory directory() throws IOException {
    return new FormerDirectory(root, OutsideStores.of(adapter));
  }

  @Override
  public boolean exists() throws IOException {
    return directory().isUsed();
  }

  @Override
  public void requirePlausible() throws IOException {
    OutsideStores.requireAllFound(adapter);
  }

  @Override
  public List<Path> roots() throws IOException {
    return Stream.concat(Stream.of(root), OutsideStores.of(adapter).stream()).toList();
  }

  @Override
  public List<Path> covered() throws IOException {
    return Stream.concat(
            OutsideStores.opened(adapter).stream(), OutsideStores.archives(adapter).stream())
        .toList();
  }

  @Override
  public Map<String, Path> parts() throws IOException {
    Map<String, Path> parts = new TreeMap<>();
    for (Path part : OutsideStores.opened(adapter)) {
      parts.put(part.equals(root.normalize()) ? "." : part.getFileName().toString(), part);
    }
    parts.remove("txStore"); // holds no messages
    return parts;
  }

  /** Each opening writes to the journals, and the wrong element leaves blank ones of its own. */
  @Override
  public boolean wasMisread() throws IOException {
    long opened = FormerDirectory.changedAtMillis(OutsideStores.opened(adapter));
    for (Path other : List.of(root, root.resolve("txStore"))) {
      if (opened > 0
          && FormerDirectory.changedAtMillis(List.of(other)) > opened
          && FormerDirectory.hasBlankJournals(other)) {
        return directory().hasMarkedTime();
      }
    }
    return false;
  }

  @Override
  public String checksum() throws IOException {
    return directory().checksum();
  }

  @Override
  public boolean isStill(String checksum) throws IOException {
    return directory().isStill(checksum);
  }

  @Override
  public Optional<String> target() throws IOException {
    return directory().target();
  }

  @Override
  public Optional<String> marked() throws IOException {
    return directory().marked();
  }

  @Override
  public void mark(String checksum, Path target) throws IOException {
    if (!directory().isMarked(checksum)) {
      directory().mark(checksum, target);
    }
  }

  @Override
  public void lock() throws Exception {
    if (lock == null) {
      lock = FormerLock.take(adapter);
    }
  }

  @Override
  public FormerStore open() throws Exception {
    return KahaDbReader.open(adapter, broker);
  }

  @Override
  public void retire(String checksum, Path target) throws IOException {
    FormerDirectory directory = directory();
    if (!directory.checksum().equals(checksum)) {
      throw new IOException(
          ("The copy does not record the present contents of its stores outside %s, which are %s. Check that their disks are mounted."
                  + " If an earlier release made the copy, check that no broker has used them since, and move them away.")
              .formatted(root, directory.outsideStores()));
    }
    JournalBlocker.block(directory, target);
  }

  @Override
  public boolean isRetired() throws IOException {
    return JournalBlocker.isRetired(root);
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
      lock = null;
    }
  }

  @Override
  public String toString() {
    return adapter.toString();
  }
}
