package io.levee.leveldb.engine.log;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** A record that is written but not confirmed. Its sync runs outside the log's lock. */
public final class PendingRecord {

  /** One fsync. The first thread that needs its result runs it, and the others wait. */
  private static final class Sync {
    private final PositionalFile file;
    private boolean started;
    private boolean succeeded;
    private IOException failure;

    Sync(PositionalFile file) {
      this.file = file;
    }

    synchronized void await() throws IOException {
      if (!started) {
        started = true; // a second fsync would not report the error of the first again
        try {
          file.sync();
          succeeded = true;
        } catch (IOException e) {
          failure = e;
        }
      }
      if (!succeeded) {
        throw failure != null ? failure : new IOException("an fsync ended without a result");
      }
    }
  }

  private final LogPosition end;
  private final Optional<Sync> own;
  private final List<Sync> earlier = new ArrayList<>();

  /** {@code file} is the descriptor to sync, or empty for a buffered record. */
  PendingRecord(LogPosition end, Optional<PositionalFile> file, Collection<PendingRecord> before) {
    this.end = end;
    this.own = file.map(Sync::new);
    before.forEach(record -> record.own.ifPresent(earlier::add));
  }

  /** Returns when the syncs of this and all earlier records have succeeded. For any thread. */
  public void awaitSyncs() throws IOException {
    if (own.isPresent()) {
      own.get().await();
    }
    for (Sync sync : earlier) {
      sync.await();
    }
  }

  LogPosition end() {
    return end;
  }

  Optional<PositionalFile> syncedFile() {
    return own.map(sync -> sync.file);
  }
}
