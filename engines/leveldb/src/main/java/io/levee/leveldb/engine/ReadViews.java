package io.levee.leveldb.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells readers which overlays to consult, and keeps a dead segment from being freed while a reader
 * may still hold a pointer into it. Thread-safe.
 */
final class ReadViews {

  /**
   * What a reader merges with the index. Closing it ends the read.
   *
   * @param active receives new writes
   * @param frozen is being written to the index; empty between checkpoints
   */
  record View(Overlay active, Overlay frozen, AtomicInteger readers) implements AutoCloseable {
    @Override
    public void close() {
      readers.decrementAndGet();
    }
  }

  private record Retired(AtomicInteger readers, List<Long> deadSegments) {}

  private final Deque<Retired> retired = new ArrayDeque<>();
  private volatile View current;

  ReadViews(Overlay active) {
    current = new View(active, new Overlay(), new AtomicInteger());
  }

  /** Begins a read. Every segment that the index names now stays until the view is closed. */
  View enter() {
    while (true) {
      View view = current;
      view.readers().incrementAndGet();
      if (isCurrent(view)) {
        return view;
      }
      view.close();
    }
  }

  boolean isCurrent(View view) {
    return view.equals(current); // no two views share a reader count
  }

  /** Freezes the active overlay and directs new writes to {@code next}. */
  synchronized void freeze(Overlay next) {
    replace(next, current.active(), List.of());
  }

  /** Drops the frozen overlay, which the index now contains. */
  synchronized void dropFrozen() {
    replace(current.active(), new Overlay(), List.of());
  }

  /** Notes segments that the index no longer points into. */
  synchronized void retire(List<Long> deadSegments) {
    replace(current.active(), current.frozen(), deadSegments);
  }

  private void replace(Overlay active, Overlay frozen, List<Long> deadSegments) {
    retired.add(new Retired(current.readers(), deadSegments));
    current = new View(active, frozen, new AtomicInteger());
  }

  /** The dead segments whose last reader has left since the previous call. */
  synchronized List<Long> takeUnreferenced() {
    List<Long> segments = new ArrayList<>();
    while (!retired.isEmpty() && retired.element().readers().get() == 0) {
      segments.addAll(retired.remove().deadSegments());
    }
    return segments;
  }
}
