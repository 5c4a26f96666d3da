package io.levee.activemq.destination;

import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.store.DestinationInfo;
import io.levee.store.SubscriptionInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.activemq.management.CountStatisticImpl;
import org.apache.activemq.management.SizeStatisticImpl;
import org.apache.activemq.store.MessageStoreStatistics;
import org.apache.activemq.store.MessageStoreSubscriptionStatistics;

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

  /**
   * What the durable subscriptions of a topic wait for, one by one and together, as {@link
   * LiveStatistics} tells it of destinations. A subscription that is not there waits for nothing.
   * Nothing is told while they are {@linkplain #setEnabled disabled}.
   */
  static final class SubscriptionStatistics extends MessageStoreSubscriptionStatistics {

    private final Supplier<Optional<List<SubscriptionInfo>>> figures;

    SubscriptionStatistics(Supplier<Optional<List<SubscriptionInfo>>> figures) {
      super(true);
      this.figures = figures;
    }

    @Override
    public CountStatisticImpl getMessageCount() {
      return count(super.getMessageCount(), any -> true);
    }

    @Override
    public SizeStatisticImpl getMessageSize() {
      return size(super.getMessageSize(), any -> true);
    }

    /** Takes the text of the broker's {@code SubscriptionKey}. */
    @Override
    public CountStatisticImpl getMessageCount(String key) {
      return count(super.getMessageCount(key), isCalled(key));
    }

    /** Takes the text of the broker's {@code SubscriptionKey}. */
    @Override
    public SizeStatisticImpl getMessageSize(String key) {
      return size(super.getMessageSize(key), isCalled(key));
    }

    private static Predicate<SubscriptionInfo> isCalled(String key) {
      return subscription -> JmsSubscriptions.readable(subscription.name()).equals(key);
    }

    private Optional<List<SubscriptionInfo>> figures() {
      return isEnabled() ? figures.get() : Optional.empty();
    }

    private CountStatisticImpl count(CountStatisticImpl shown, Predicate<SubscriptionInfo> wanted) {
      figures().ifPresent(all -> shown.setCount(pendingCount(all, wanted)));
      return shown;
    }

    private SizeStatisticImpl size(SizeStatisticImpl shown, Predicate<SubscriptionInfo> wanted) {
      figures()
          .ifPresent(all ->
              LiveStatistics.show(shown, pendingCount(all, wanted), pendingBytes(all, wanted)));
      return shown;
    }

    private static long pendingCount(
        List<SubscriptionInfo> all, Predicate<SubscriptionInfo> wanted) {
      return all.stream()
          .filter(wanted)
          .mapToLong(subscription -> subscription.pendingCount() - subscription.heldCount())
          .sum();
    }

    private static long pendingBytes(
        List<SubscriptionInfo> all, Predicate<SubscriptionInfo> wanted) {
      return all.stream()
          .filter(wanted)
          .mapToLong(subscription -> subscription.pendingBytes() - subscription.heldBytes())
          .sum();
    }
  }
}
