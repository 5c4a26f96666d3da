package io.levee.activemq.destination;

import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Position;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The paging position of a queue, and the messages that must be paged in again. Those are messages
 * that the cursor has already passed when the rollback of a recovered XA branch returns them.
 *
 * <p>A page can contain such a message before the end of the rollback is recorded here. The message
 * is therefore registered with {@link #expect} first, and is paged in again only if no page
 * contained it. Guarded by its own monitor, which callers hold while they deliver a page.
 */
public final class QueueCursor {

  private static final int TAKEN_AHEAD_SLACK = 256;

  private final LaneCursor pagedIn = new LaneCursor(PriorityBand.SERVED.length);
  private final Set<Position> expected = new HashSet<>();
  private final NavigableSet<Position> returned = new TreeSet<>();
  private final NavigableMap<Long, Position> unannounced = new ConcurrentSkipListMap<>();
  private final NavigableMap<Long, Position> foundAhead = new TreeMap<>();
  private final Set<Position> claimed = new HashSet<>();

  /** Kept while they are stored, wherever the cursor moves. */
  private final Set<Position> takenAhead = ConcurrentHashMap.newKeySet();

  private int checkTakenAt = TAKEN_AHEAD_SLACK;
  private long forgottenUpTo;
  private long epoch;
  private int pauses;
  private Runnable deferredPage;

  public long after(int lane) {
    return pagedIn.after(lane);
  }

  /** Records that a page delivered the message at {@code position}. */
  public void advance(Position position) {
    expected.remove(position);
    dropUpTo(position, unannounced);
    dropUpTo(position, foundAhead);
    pagedIn.advance(position.lane(), position.sequence());
  }

  /**
   * Drops the entries between the cursor and {@code position}, including those of deleted messages.
   */
  private void dropUpTo(Position position, NavigableMap<Long, Position> entries) {
    if (!entries.isEmpty()) {
      entries
          .subMap(after(position.lane()), false, position.sequence(), true)
          .values()
          .removeIf(each -> each.lane() == position.lane());
    }
  }

  /**
   * Continues paging after {@code sequence} in every lane. {@link #missed} returns the unannounced
   * messages that this skips.
   */
  public synchronized void set(long sequence) {
    pagedIn.set(sequence);
  }

  /**
   * Records a message that was stored without being announced to the queue. Called on the
   * committing thread; takes no lock.
   */
  void appeared(Position position) {
    unannounced.put(position.sequence(), position);
  }

  /** Returns the unannounced messages that have not been paged in. */
  public Iterator<Position> appeared() {
    return unannounced.values().iterator();
  }

  /** The highest sequence of {@link #appeared()}, or 0. */
  public long lastAppeared() {
    Long last = unannounced.floorKey(Long.MAX_VALUE);
    return last == null ? 0 : last;
  }

  /** Returns the unannounced messages of {@code lane} that the cursor has skipped, oldest first. */
  public Iterator<Position> missed(int lane) {
    return unannounced.headMap(after(lane), true).values().stream()
        .filter(each -> each.lane() == lane)
        .iterator();
  }

  /** Records that the queue received a message outside a page, so that later pages skip it. */
  public void found(Position position) {
    unannounced.remove(position.sequence());
    if (position.sequence() > after(position.lane())) {
      foundAhead.put(position.sequence(), position);
    }
  }

  public boolean wasFound(Position position) {
    return foundAhead.containsKey(position.sequence())
        || (!takenAhead.isEmpty() && takenAhead.contains(position));
  }

  /**
   * Whether the queue has yet to be given a stored message.
   *
   * @param cached whether the queue's cache is on, so that it has every announced message
   */
  public synchronized boolean owes(Position position, boolean cached) {
    return (!cached && position.sequence() > after(position.lane()) && !wasFound(position))
        || returned.contains(position)
        || unannounced.containsKey(position.sequence());
  }

  /** Records that a consumer has got a message before its turn, so that pages skip it. */
  public synchronized void takeAhead(Position position) {
    returned.remove(position);
    unannounced.remove(position.sequence());
    takenAhead.add(position);
  }

  /**
   * The same for a new message that the cursor has left out. Takes no lock, because the committing
   * thread may call it.
   */
  public void bypass(Position position) {
    takenAhead.add(position);
  }

  /** Returns the messages of {@link #takeAhead} if their number has doubled, and otherwise none. */
  public synchronized List<Position> takenToCheck() {
    return takenAhead.size() < checkTakenAt ? List.of() : List.copyOf(takenAhead);
  }

  /** Forgets those of {@link #takenToCheck} that the store no longer has. */
  public synchronized void forgetTaken(List<Position> removed) {
    for (Position position : removed) {
      takenAhead.remove(position);
      forgottenUpTo = Math.max(forgottenUpTo, position.sequence());
    }
    checkTakenAt = 2 * takenAhead.size() + TAKEN_AHEAD_SLACK;
  }

  /** Whether {@link #owes} can be true for a message that was consumed since it was read. */
  public synchronized boolean mayHaveForgotten(Position position) {
    return position.sequence() <= forgottenUpTo;
  }

  /** Records that the queue has dropped its copy of a waiting message, and needs it again. */
  public synchronized void evicted(Position position) {
    foundAhead.remove(position.sequence());
    returned.add(position);
  }

  /**
   * Returns a number that changes when messages may have returned to the middle of the queue. It is
   * empty while that is undecided.
   */
  public synchronized OptionalLong epoch() {
    return pauses > 0 || !claimed.isEmpty() ? OptionalLong.empty() : OptionalLong.of(epoch);
  }

  public synchronized void nextEpoch() {
    epoch++;
  }

  /**
   * Keeps a stored message out of all pages until {@link #endClaim}.
   *
   * @param cached whether the queue's cache is on, so that it has every announced message
   * @return false if the queue has been given the message already
   */
  public synchronized boolean claim(Position position, boolean cached) {
    boolean owed = owes(position, cached);
    returned.remove(position);
    unannounced.remove(position.sequence());
    return owed && claimed.add(position);
  }

  public boolean isClaimed(Position position) {
    return !claimed.isEmpty() && claimed.contains(position);
  }

  /** With {@code back}, the message is still stored, and is paged in even if it was passed. */
  public synchronized void endClaim(Position position, boolean back) {
    claimed.remove(position);
    if (back) {
      returned.add(position);
    }
  }

  public synchronized void reset() {
    foundAhead.clear();
    pagedIn.reset();
  }

  /** Waits for a running page, and defers further ones until {@link #resume}. */
  synchronized void pause() {
    pauses++;
    epoch++;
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

  /** Call before a rollback returns the message at {@code position} to the queue. */
  synchronized void expect(Position position) {
    expected.add(position);
  }

  /** Call after that rollback. {@code back} is false if it failed. */
  synchronized void settle(Position position, boolean back) {
    if (expected.remove(position) && back) {
      returned.add(position);
    }
  }

  public boolean hasReturned() {
    return !returned.isEmpty();
  }

  /** Undoes {@link #nextReturned} for a message that could not be read. */
  public void returnAgain(Position position) {
    returned.add(position);
  }

  /**
   * Removes and returns the first message that a rollback returned; empty if there is none.
   *
   * @param unpaged true if no page will read the messages after the cursor. Otherwise those are
   *     dropped here and left to paging.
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
