package io.levee.activemq.destination;

import io.levee.store.DestinationInfo;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.activemq.management.CountStatisticImpl;
import org.apache.activemq.management.SizeStatisticImpl;
import org.apache.activemq.store.MessageStoreStatistics;

/**
 * The broker's statistics of a destination, read from the store on each request. Separate counters
 * would drift from the store; these cannot, and are exact after a restart. Once the store is closed
 * they keep their last values.
 */
final class LiveStatistics extends MessageStoreStatistics {

  private final Supplier<Optional<DestinationInfo>> figures;

  LiveStatistics(Supplier<Optional<DestinationInfo>> figures) {
    this.figures = figures;
  }

  @Override
  public CountStatisticImpl getMessageCount() {
    CountStatisticImpl count = super.getMessageCount();
    figures.get().ifPresent(now -> count.setCount(now.messageCount() - now.heldCount()));
    return count;
  }

  /** Includes the messages that prepared branches hold, which still take their space. */
  @Override
  public SizeStatisticImpl getMessageSize() {
    SizeStatisticImpl size = super.getMessageSize();
    figures.get().ifPresent(now -> show(size, now.messageCount(), now.messageBytes()));
    return size;
  }

  /**
   * Sets the total size and then the count, because the size setter increments the count from which
   * the average is computed.
   */
  static void show(SizeStatisticImpl size, long messages, long bytes) {
    size.setTotalSize(bytes);
    size.setCount(messages);
  }
}
