package io.levee.leveldb.engine.log;

import io.levee.store.ScrubFinding;
import java.io.IOException;
import java.nio.file.Path;

/** Follows each scrub pass, while the engine's store writes an archive. */
public interface ArchiveScrub {

  /** The engine's service that runs it. Thread-safe. */
  interface Host {
    void attach(ArchiveScrub archive);

    void detach(ArchiveScrub archive);

    /** Publishes damage soon, on the host's thread. */
    void submit(ScrubFinding finding);
  }

  /** Follows one pass, on the host's thread. */
  interface Observer {

    /** Waits as long as reading {@code bytes} may take. */
    void read(long bytes);

    void intact(Path file);

    /** Says that the files after {@code commit} are done, which is a share from 0 to 1. */
    void reached(long commit, double share);
  }

  /**
   * Verifies the files up to {@code lastCommit}, newest first.
   *
   * @throws IOException if some could not be judged
   */
  void verify(long lastCommit, Observer observer) throws IOException;

  /** Throws unless the archive's disk is there, so that a missing file has been deleted. */
  void requirePresent() throws IOException;
}
