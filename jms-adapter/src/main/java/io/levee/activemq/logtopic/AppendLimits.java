package io.levee.activemq.logtopic;

import io.levee.activemq.destination.StoreHandle;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.TopicMessage;
import java.io.IOException;
import org.apache.activemq.command.Message;

/** The limits of one message in a log topic, which stores it whole instead of streaming it. */
final class AppendLimits {

  /** Measured peak heap per message byte, with a margin. */
  private static final long HEAP_PER_APPENDED_BYTE = 5;

  /** A staged message is also read back. */
  private static final long HEAP_PER_STAGED_BYTE = 7;

  /** An ordinary group commit needs this much, so it is never refused. */
  private static final long ORDINARY_HEAP_BYTES = 14 << 20;

  /** More than the names, keys and reader position that a move commits with a message. */
  private static final long MOVE_OVERHEAD_BYTES = 64 << 10;

  private final StoreHandle handle;

  AppendLimits(StoreHandle handle) {
    this.handle = handle;
  }

  /** Refuses a message before it is copied for the first time. */
  void require(Message message) throws IOException {
    message.beforeMarshall(null);
    if (message.getContent() != null) {
      handle.run(store -> requireHeap(heapFor(message.getContent().getLength(), false)));
    }
  }

  /** The peak heap of the commits that append a message of {@code bytes}. */
  long heapFor(long bytes, boolean staged) {
    return bytes * (staged ? HEAP_PER_STAGED_BYTE : HEAP_PER_APPENDED_BYTE)
        + handle.limits().heapForReplication(bytes);
  }

  /** A staged message is moved after its transaction has committed: too late to refuse it. */
  void requireMovable(String topic, TopicMessage message) {
    long limit = handle.options().maxTransactionBytes() - MOVE_OVERHEAD_BYTES;
    if (message.size() > limit) {
      throw new StoreException(
          Code.TRANSACTION_TOO_LARGE,
          "Cannot append a message of %d bytes to %s in a transaction: the limit is %d. Send less, or raise maxTransactionSize."
              .formatted(message.size(), topic, limit));
    }
  }

  /** Running out of memory in the committer would stop the broker. */
  void requireHeap(long needed) {
    if (needed > ORDINARY_HEAP_BYTES) {
      handle.limits().requireHeap(1, needed);
    }
  }
}
