package io.levee.activemq.access;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Where one reader has stopped at a damaged message. Every send wakes the reader, which must not
 * read a failing disk each time. Thread-safe.
 */
public final class ReadPause {

  private final Set<Object> places = ConcurrentHashMap.newKeySet();
  private volatile Runnable wake = () -> {};

  /**
   * Records that reading on from {@code place} has met {@code damage}.
   *
   * @param resume runs on another thread, without a lock, when that message no longer blocks
   */
  public void begin(Object place, DamagedMessageException damage, Runnable resume) {
    wake = resume;
    places.add(place);
    damage.pause().add(this);
  }

  public boolean isActive() {
    return !places.isEmpty();
  }

  public boolean isAt(Object place) {
    return places.contains(place);
  }

  /** Lets the reader try again. It is still woken when the pause ends. */
  public void forget() {
    places.clear();
  }

  void end() {
    forget();
    wake.run();
  }
}
