package io.levee.activemq.destination;

import io.levee.activemq.transaction.PreparedBranches;
import io.levee.dtx.BranchLocks.Step;
import io.levee.store.Position;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The cursors of all queues. A queue can have a cursor before the broker asks for its store. */
public final class QueueCursors implements PreparedBranches.Cursors {

  private final Map<Integer, QueueCursor> byDestination = new ConcurrentHashMap<>();

  public QueueCursor of(int destinationId) {
    return byDestination.computeIfAbsent(destinationId, fresh -> new QueueCursor());
  }

  public void remove(int destinationId) {
    byDestination.remove(destinationId);
  }

  @Override
  public void appeared(Position position) {
    QueueCursor cursor = byDestination.get(position.destinationId());
    if (cursor != null) {
      cursor.appeared(position);
    }
  }

  @Override
  public <T, E extends Exception> T whilePaused(Set<Integer> destinationIds, Step<T, E> step)
      throws E {
    List<QueueCursor> paused = destinationIds.stream().map(this::of).toList();
    paused.forEach(QueueCursor::pause);
    try {
      return step.run();
    } finally {
      paused.stream().flatMap(cursor -> cursor.resume().stream()).toList().forEach(Runnable::run);
    }
  }

  @Override
  public void expect(Position position) {
    of(position.destinationId()).expect(position);
  }

  @Override
  public void settle(Position position, boolean back) {
    of(position.destinationId()).settle(position, back);
  }
}
