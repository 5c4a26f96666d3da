package io.levee.leveldb.lease;

import io.levee.leveldb.key.CrashMarks;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.TrackedDelivery;
import java.util.function.BooleanSupplier;

/** The part in {@link CrashIsolation} of one delivery from a work queue or a consumer group. */
public abstract class TrackedRun implements TrackedDelivery {

  private final CrashIsolation isolation;
  final int receivedMark;
  private volatile boolean marked; // written under this lock
  private boolean alone; // guarded by this
  private boolean announced; // used by the worker only

  protected TrackedRun(CrashIsolation isolation, int receivedMark) {
    this.isolation = isolation;
    this.receivedMark = receivedMark;
  }

  /** Whether the start of this run must be stored. */
  protected abstract boolean needsMark();

  protected abstract void storeMark(int mark);

  /** Returns the message's position and source, for the log. */
  protected abstract String subject();

  @Override
  public boolean enter(BooleanSupplier wanted) {
    return isolation.enter(this, wanted);
  }

  /** Returns true at a suspect's first run, and then logs why the other jobs wait. */
  boolean takeTurnToWait() {
    boolean first = !announced;
    if (first) {
      announced = true;
      ConsumerLog.warn(
          ("Message %s was running at two or more crashes in a row. It now runs alone, so"
                  + " the other consumers of this store wait for it.")
              .formatted(subject()));
    }
    return first;
  }

  synchronized void runAlone() {
    alone = true;
  }

  /** Called by another worker. A crash from now on must not count against this job. */
  synchronized void stopRunningAlone() {
    alone = false;
    if (marked) {
      markIfPossible(CrashMarks.runningMark(receivedMark, false));
    }
  }

  @Override
  public synchronized void recordStart() {
    if (needsMark()) {
      storeMark(CrashMarks.runningMark(receivedMark, alone));
      marked = true;
    }
  }

  @Override
  public synchronized void forgetStart() {
    if (marked && markIfPossible(receivedMark)) {
      marked = false;
    }
  }

  /** A refusal means that the job was settled meanwhile, or that the store takes no commits. */
  private boolean markIfPossible(int mark) {
    try {
      storeMark(mark);
      return true;
    } catch (StoreException e) {
      if (e.code() != Code.DELIVERY_LAPSED && e.code() != Code.MESSAGE_HELD) {
        ConsumerLog.warn(
            "Could not update the state of message %s. A restart can count as its crash. %s"
                .formatted(subject(), e.getMessage()));
      }
      return false;
    }
  }

  @Override
  public void leave() {
    isolation.leave(this);
    if (CrashMarks.isSuspect(receivedMark)) {
      synchronized (this) {
        alone = false;
      }
    }
  }

  /** Whether the start of this run is stored. */
  boolean isMarked() {
    return marked;
  }
}
