package io.levee.activemq.logtopic;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.schema.BrokerXid;
import io.levee.activemq.transaction.BrokerTransaction;
import io.levee.store.BranchId;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;
import org.slf4j.Logger;

/**
 * Appends the messages of JMS transactions to log topics in bounded memory. The first {@link
 * #INLINE_BYTES} of a transaction are part of its commit; the rest go to a {@link StagingTopic}.
 */
final class StagedAppends {

  private static final Logger LOG = PlainLogger.of(StagedAppends.class);
  private static final long INLINE_BYTES = 2 << 20;

  private record Total(long messages, long bytes) {
    Total plus(Total other) {
      return new Total(messages + other.messages, bytes + other.bytes);
    }
  }

  /** What one open transaction has appended. */
  private static final class Appends {
    final Map<String, Total> byTopic = new HashMap<>();
    long bytes;
    long peakHeap;
    StagingTopic staging;
  }

  private final StoreHandle handle;
  private final AppendLimits limits;

  // Weak keys: a Synchronization to clean up would count against maxUncommittedCount.
  private final Map<BrokerTransaction, Appends> open =
      Collections.synchronizedMap(new WeakHashMap<>());
  private final Set<StagingTopic> unresolved = ConcurrentHashMap.newKeySet();

  StagedAppends(StoreHandle handle, AppendLimits limits) {
    this.limits = limits;
    this.handle = handle;
  }

  /** Appends at commit. {@code published} runs once staged messages have become readable. */
  void append(Transaction transaction, String topic, TopicMessage message, Runnable published)
      throws IOException {
    MessageStore store = handle.call(Function.identity());
    TransactionId id = transaction.getTransactionId();
    Optional<BranchId> branch =
        id.isXATransaction() ? Optional.of(BrokerXid.branch(id)) : Optional.empty();
    Consumer<BrokerTransaction> step =
        tx -> {
          Appends appends = open.computeIfAbsent(tx, _ -> new Appends());
          synchronized (appends) {
            Total total = appends.byTopic.merge(topic, new Total(1, message.size()), Total::plus);
            // Staging one large message only adds copies, unless a prepare would copy it too.
            boolean startsInline = appends.bytes < INLINE_BYTES && branch.isEmpty();
            appends.bytes += message.size();
            boolean inline = startsInline || appends.bytes <= INLINE_BYTES;
            appends.peakHeap = Math.max(appends.peakHeap, limits.heapFor(message.size(), !inline));
            if (inline) {
              tx.join(operations -> operations.append(topic, message));
              return;
            }
            limits.requireMovable(topic, message);
            requireRetained(store.topics().get(topic).info(), total);
            // The commit copies the largest message again, while the broker holds all of them.
            limits.requireHeap(appends.peakHeap);
            if (appends.staging == null) {
              appends.staging = StagingTopic.create(store, branch);
              transaction.addSynchronization(resolveAtEnd(appends.staging, published));
              tx.join(appends.staging::markAtCommit);
            }
            appends.staging.add(store, topic, message);
          }
        };
    handle.transactions().perform(id, null, step);
  }

  /** The store checks this per commit, and never sees a staged transaction whole. */
  private static void requireRetained(TopicInfo topic, Total total) {
    requireWithin(topic, total.messages(), topic.options().retainMessages(), "messages");
    requireWithin(topic, total.bytes(), topic.options().retainBytes(), "bytes");
  }

  private static void requireWithin(TopicInfo topic, long amount, long limit, String unit) {
    if (limit > 0 && amount > limit) {
      throw new StoreException(
          Code.TOPIC_RETAIN_EXCEEDED,
          "Cannot append %d %s to %s in one transaction: its retention limit is %d. Split it into smaller transactions."
              .formatted(amount, unit, topic.name(), limit));
    }
  }

  private Synchronization resolveAtEnd(StagingTopic staging, Runnable published) {
    return new Synchronization() {
      @Override
      public void afterCommit() {
        resolve(staging);
        published.run();
      }

      @Override
      public void afterRollback() {
        resolve(staging);
      }
    };
  }

  /** Resolves the staging topics of the previous run. No transaction may be open. */
  void recover() throws IOException {
    handle.call(StagingTopic::list).forEach(this::resolve);
  }

  /** Retries those that were in doubt or failed, and returns whether there were any. */
  synchronized boolean retry() {
    List<StagingTopic> due = List.copyOf(unresolved);
    due.forEach(this::resolve);
    return !due.isEmpty();
  }

  /** The transaction's outcome is final, so a failure here is retried, not sent to the client. */
  private void resolve(StagingTopic staging) {
    try {
      if (handle.call(staging::resolve)) {
        unresolved.remove(staging);
      } else {
        unresolved.add(staging);
      }
    } catch (IOException e) {
      unresolved.add(staging);
      LOG.warn("Cannot publish or drop {} yet, will retry: {}", staging, e.toString());
    }
  }
}
