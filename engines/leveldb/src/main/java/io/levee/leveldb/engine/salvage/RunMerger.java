package io.levee.leveldb.engine.salvage;

import io.levee.leveldb.engine.index.IndexEntry;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Merges sorted runs. A run is open only while the merge is within its keys. */
final class RunMerger implements EntryCursor {

  private static final class Head {
    final SortedRun run;
    IndexEntry entry;
    EntryCursor cursor; // null while the entry is the run's lower bound

    Head(SortedRun run) {
      this.run = run;
      this.entry = run.first();
    }
  }

  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(Comparator.comparing(head -> head.entry, IndexEntry.ORDER));

  /** Kept out of the queue, because a run usually has several entries in a row. */
  private Head current;

  RunMerger(List<SortedRun> runs) {
    runs.forEach(run -> heads.add(new Head(run)));
    current = heads.poll();
  }

  @Override
  public IndexEntry next() throws IOException {
    while (current != null && current.cursor == null) {
      current.cursor = current.run.opener().open();
      advance();
    }
    if (current == null) {
      return null;
    }
    IndexEntry entry = current.entry;
    advance();
    return entry;
  }

  private void advance() throws IOException {
    current.entry = current.cursor.next();
    if (current.entry == null) {
      current.cursor.close();
      current = heads.poll();
    } else if (!heads.isEmpty()
        && IndexEntry.ORDER.compare(heads.peek().entry, current.entry) < 0) {
      heads.add(current);
      current = heads.poll();
    }
  }

  @Override
  public void close() throws IOException {
    for (; current != null; current = heads.poll()) {
      if (current.cursor != null) {
        current.cursor.close();
      }
    }
  }
}
