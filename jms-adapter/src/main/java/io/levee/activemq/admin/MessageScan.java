package io.levee.activemq.admin;

import io.levee.activemq.destination.LaneScan;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads the messages of a destination in the order of their commits, across its lanes. */
public final class MessageScan {

  private final List<LaneScan> lanes = new ArrayList<>();
  private final DestinationInfo destination;
  private final boolean byLane;
  private long read;

  public MessageScan(MessageStore store, DestinationInfo destination) throws IOException {
    this(store, destination, false);
  }

  /** With {@code byLane}, it reads one lane after the other instead, as a queue dispatches. */
  public MessageScan(MessageStore store, DestinationInfo destination, boolean byLane)
      throws IOException {
    this.byLane = byLane;
    this.destination = destination;
    if (store instanceof LevelDbMessageStore own) {
      read = own.damagedRecords().setAsideIn(destination.id()).size();
    }
    for (int lane = 0; lane < destination.options().lanes(); lane++) {
      LaneScan scan =
          new LaneScan(request -> store.browse(destination.destination(), request), lane, 0);
      if (scan.advance(Integer.MAX_VALUE)) {
        lanes.add(scan);
      }
    }
  }

  public boolean hasNext() throws IOException {
    if (lanes.isEmpty() && read != destination.messageCount()) {
      throw new IOException(
          "%s should hold %d messages, but %d were found. Run 'levee check', and 'levee repair' if it reports damage."
              .formatted(destination.destination(), destination.messageCount(), read));
    }
    return !lanes.isEmpty();
  }

  public StoredMessage next() throws IOException {
    LaneScan oldest = lanes.get(0);
    for (LaneScan lane : lanes) {
      if (!byLane
          && lane.current().position().sequence() < oldest.current().position().sequence()) {
        oldest = lane;
      }
    }
    StoredMessage message = oldest.current();
    if (!oldest.advance(Integer.MAX_VALUE)) {
      lanes.remove(oldest);
    }
    read++;
    return message;
  }
}
