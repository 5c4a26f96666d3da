package io.levee.testkit.model;

import io.levee.store.topic.Appended;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Where messages of the model came to lie. */
final class ModelAppend implements Appended {

  private final List<Long> positions = new ArrayList<>();
  private final SortedMap<Integer, Long> repeated = new TreeMap<>();

  synchronized void appended(long position) {
    positions.add(position);
  }

  synchronized void repeated(long position) {
    repeated.put(positions.size() + repeated.size(), position);
  }

  private void requireCommitted() {
    if (positions.isEmpty() && repeated.isEmpty()) {
      throw new IllegalStateException(
          "The append has no position until its transaction is committed");
    }
  }

  @Override
  public synchronized long first() {
    requireCommitted();
    return positions.isEmpty() ? 0 : positions.get(0);
  }

  @Override
  public synchronized long last() {
    requireCommitted();
    return positions.isEmpty() ? 0 : positions.getLast();
  }

  @Override
  public synchronized SortedMap<Integer, Long> repeated() {
    requireCommitted();
    return repeated;
  }
}
