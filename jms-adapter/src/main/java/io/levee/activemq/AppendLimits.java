package io.levee.activemq;

import java.io.IOException;
import java.util.function.LongSupplier;
import org.apache.activemq.command.Message;

/** The limits of one message in a log topic, which stores it whole instead of streaming it. */
final class AppendLimits {

  /** Packing and staging copy a message about twice as often as an enqueue does. */
  private static final long COPY_FACTOR = 2;

  private final LeveePersistenceAdapter adapter;
  private final LongSupplier brokerMemoryBytes;

  AppendLimits(LeveePersistenceAdapter adapter, LongSupplier brokerMemoryBytes) {
    this.adapter = adapter;
    this.brokerMemoryBytes = brokerMemoryBytes;
  }

  /** Refuses a message before it is copied for the first time. */
  void require(Message message) throws IOException {
    limits().requireSize(message);
    if (message.getContent() != null) {
      adapter.gate().tell(store -> requireHeap(message.getContent().getLength()));
    }
  }

  /** Running out of memory in the committer would stop the broker. */
  void requireHeap(long messageBytes) {
    limits().requireRoom(1, 0, messageBytes * COPY_FACTOR);
  }

  /** Without a batch limit: the store checks that against the actual size. */
  private TransactionLimits limits() {
    return new TransactionLimits(
        adapter.options().maxBodyBytes(), Long.MAX_VALUE, brokerMemoryBytes);
  }
}
