package io.levee.leveldb.engine.session;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.nio.file.Path;

/** Limits the snapshots that are sent at once, and keeps one slot for backups. Thread-safe. */
final class SenderSlots {

  static final int MAX_INSPECTIONS = 3;
  private static final int MAX_SENDERS = MAX_INSPECTIONS + 1;

  private int senders;
  private int inspections;

  /** Throws {@code LOCKED} if no slot is free. */
  synchronized void acquire(Purpose purpose, Path directory) {
    if (senders == MAX_SENDERS || (purpose != Purpose.BACKUP && inspections == MAX_INSPECTIONS)) {
      throw new EngineException(
          Code.LOCKED,
          "Too many backups or inspections of " + directory + " are running. Try again later.");
    }
    add(purpose, 1);
  }

  synchronized void release(Purpose purpose) {
    add(purpose, -1);
  }

  private void add(Purpose purpose, int count) {
    senders += count;
    inspections += purpose == Purpose.BACKUP ? 0 : count;
  }
}
