package io.levee.activemq.destination;

import io.levee.store.DestinationInfo;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.activemq.management.CountStatisticImpl;
import org.apache.activemq.management.SizeStatisticImpl;
import org.apache.activemq.store.MessageStoreStatistics;

/**
 * The broker's statistics of a destination, read from the store whenever somebody looks. Figures
 * counted beside the store would drift from it; these cannot, and are exact after a restart. Once
 * the store is closed they stay as they were seen last.
 */
public final class LiveStatistics extends MessageStoreStatistics {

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

  @Override
  public SizeStatisticImpl getMessageSize() {
    SizeStatisticImpl size = super.getMessageSize();
    figures
        .get()
        .ifPresent(
            now ->
                show(
                    size,
                    now.messageCount() - now.heldCount(),
                    now.messageBytes() - now.heldBytes()));
    return size;
  }

  /** Each call of the setter counts as one message more, on which the average rests. */
  public static void show(SizeStatisticImpl size, long messages, long bytes) {
    size.setTotalSize(bytes);
    size.setCount(messages);
  }
}
