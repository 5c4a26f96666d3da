package io.levee.activemq.destination;

import io.levee.activemq.transaction.PreparedBranches;
import io.levee.store.Position;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tells the {@link UnreadMessages} of each open queue what recovered branches do. */
public final class UnreadByQueue implements PreparedBranches.Queues {

  private final Map<Integer, UnreadMessages> byDestination = new ConcurrentHashMap<>();

  UnreadMessages open(int queueId) {
    return byDestination.computeIfAbsent(queueId, _ -> new UnreadMessages());
  }

  void remove(int queueId) {
    byDestination.remove(queueId);
  }

  @Override
  public void add(Position position) {
    UnreadMessages unread = byDestination.get(position.destinationId());
    if (unread != null) {
      unread.add(position);
    }
  }

  @Override
  public void exclude(Position position) {
    UnreadMessages unread = byDestination.get(position.destinationId());
    if (unread != null) {
      unread.exclude(position);
    }
  }
}
