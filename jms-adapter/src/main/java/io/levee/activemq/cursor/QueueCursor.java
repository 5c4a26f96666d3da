package io.levee.activemq.cursor;

import io.levee.store.Position;
import java.util.HashSet;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * How far a queue was paged in, and which messages have to be paged in once more: those that a
 * prepared branch of before the broker's start gave back when the queue had passed them already.
 *
 * <p>A page may show such a message before the end of its rollback is noted here. It is therefore
 * expected before, and comes back only when no page had it. Guarded by itself; the monitor is held
 * while a page is handed out.
 */
public final class QueueCursor {

  private final LaneCursor passed = new LaneCursor(PriorityBand.SERVED.length);
  private final Set<Position> expected = new HashSet<>();
  private final NavigableSet<Position> returned = new TreeSet<>();
  private final NavigableMap<Long, Position> unannounced = new ConcurrentSkipListMap<>();
  private final NavigableMap<Long, Position> foundAhead = new TreeMap<>();
  private int pauses;
  private Runnable deferredPage;

  public long after(int lane) {
    return passed.after(lane);
  }

  /** The message at {@code position} was handed out by a page. */
  public void advance(Position position) {
    expected.remove(position);
    dropUpTo(position, unannounced);
    dropUpTo(position, foundAhead);
    passed.advance(position.lane(), position.sequence());
  }

  /** Drops the entries that the cursor passes on its way, including those of deleted messages. */
  private void dropUpTo(Position position, NavigableMap<Long, Position> entries) {
    if (!entries.isEmpty()) {
      entries
          .subMap(after(position.lane()), false, position.sequence(), true)
          .values()
          .removeIf(each -> each.lane() == position.lane());
    }
  }

  /** Pages continue after {@code sequence} in every lane. {@link #missed} has what that skips. */
  public synchronized void set(long sequence) {
    passed.set(sequence);
  }

  /** The queue finds a message by reading alone. Called on the committing thread; takes no lock. */
  void appeared(Position position) {
    unannounced.put(position.sequence(), position);
  }

  /** The messages that the queue finds by reading alone, and that no page has had. */
  public Iterator<Position> appeared() {
    return unannounced.values().iterator();
  }

  /** Those of {@link #appeared()} that no page of {@code lane} will have, oldest first. */
  public Iterator<Position> missed(int lane) {
    return unannounced.headMap(after(lane), true).values().stream()
        .filter(each -> each.lane() == lane)
        .iterator();
  }

  /** The queue got a message outside a page, so a page that reaches it must skip it. */
  public void found(Position position) {
    unannounced.remove(position.sequence());
    if (position.sequence() > after(position.lane())) {
      foundAhead.put(position.sequence(), position);
    }
  }

  public boolean wasFound(Position position) {
    return foundAhead.containsKey(position.sequence());
  }

  public synchronized void reset() {
    foundAhead.clear();
    passed.reset();
  }

  /** Waits for a running page, and defers further ones until {@link #resume}. */
  synchronized void pause() {
    pauses++;
  }

  /** Returns the deferred page, if any. Run it without this monitor: it takes the queue's lock. */
  synchronized Optional<Runnable> resume() {
    if (--pauses > 0) {
      return Optional.empty();
    }
    Optional<Runnable> page = Optional.ofNullable(deferredPage);
    deferredPage = null;
    return page;
  }

  /** Returns whether paging is paused. If so, {@code retry} runs when it resumes. */
  public boolean deferPage(Runnable retry) {
    if (pauses > 0) {
      deferredPage = retry;
    }
    return pauses > 0;
  }

  /** A branch is about to give back the message at {@code position}. */
  synchronized void expect(Position position) {
    expected.add(position);
  }

  /** The branch did so, or, when {@code back} is false, did not. */
  synchronized void settle(Position position, boolean back) {
    if (expected.remove(position) && back) {
      returned.add(position);
    }
  }

  /**
   * Takes out the first message that came back; empty when there is none.
   *
   * @param unpaged whether no page will find those that lie ahead of the cursor
   */
  public Optional<Position> nextReturned(boolean unpaged) {
    while (!returned.isEmpty()) {
      Position next = returned.pollFirst();
      if (unpaged || next.sequence() <= after(next.lane())) {
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }
}
