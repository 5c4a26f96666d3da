package io.levee.leveldb.engine.session;

import io.levee.leveldb.engine.backup.Snapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** A snapshot of a store that another process has open, read through a {@link RemoteSession}. */
public final class RemoteSnapshot implements Snapshot {

  private final Path directory;
  private final Purpose purpose;
  private final Duration timeout;

  /** For a backup of the store in {@code directory}. */
  public RemoteSnapshot(Path directory) {
    this(directory, Purpose.BACKUP, Spool.TIMEOUT);
  }

  RemoteSnapshot(Path directory, Purpose purpose, Duration timeout) {
    this.purpose = purpose;
    this.directory = directory;
    this.timeout = timeout;
  }

  @Override
  public void read(Set<String> known, Receiver receiver) {
    try (RemoteSession session = RemoteSession.open(directory, purpose, timeout, known)) {
      session.readPieces(receiver);
    }
  }
}
