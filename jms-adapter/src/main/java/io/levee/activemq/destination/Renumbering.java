package io.levee.activemq.destination;

import io.levee.activemq.schema.PriorityBand;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;

/**
 * Makes the broker's sequence numbers rise in an old backlog. KahaDB and earlier versions of Levee
 * count from zero at every start, so the numbers fall where the broker was restarted. The stored
 * messages stay as they are. Thread-safe.
 */
final class Renumbering {

  private record Read(PriorityBand band, long position, long number) {}

  // Each durable subscription reads at its own pace.
  private final Map<MessageRecoveryListener, Read> lastRead = new WeakHashMap<>();

  /** Raises the number of {@code id} above that of the message which precedes it in its band. */
  void apply(MessageRecoveryListener reader, MessageId id, PriorityBand band, long position) {
    if (id.getBrokerSequenceId() >= BrokerSequence.LOWEST_START) {
      return;
    }
    synchronized (lastRead) {
      Read last = lastRead.get(reader);
      if (last != null && band == last.band() && position > last.position()) {
        id.setBrokerSequenceId(Math.max(id.getBrokerSequenceId(), last.number() + 1));
      }
      lastRead.put(reader, new Read(band, position, id.getBrokerSequenceId()));
    }
  }
}
