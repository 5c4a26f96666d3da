package io.levee.activemq.topic;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageDispatch;

/**
 * Sets {@code JMSRedelivered} on every message that a closing durable subscriber has received. The
 * client names the broker sequence of its last message, and the broker marks those up to that
 * number. But {@link StoreAtDispatch} dispatches the messages of one group commit in any order, so
 * an earlier message can have a higher number. This filter raises the number to cover it.
 */
public final class RedeliveryMarks extends BrokerFilter {

  private record Dispatch(Topic topic, long sequence) {}

  /** The latest dispatches to one consumer. They reach back beyond its prefetched messages. */
  private static final class History {
    private final Deque<Dispatch> dispatches = new ArrayDeque<>();
    private final long capacity;

    History(int prefetch) {
      capacity = 2L * prefetch + 64;
    }

    synchronized void add(Dispatch dispatch) {
      dispatches.add(dispatch);
      if (dispatches.size() > capacity) {
        dispatches.remove();
      }
    }

    /** A session names the highest number of all its consumers, so {@code last} may be absent. */
    synchronized long highestUpTo(long last) {
      List<Dispatch> all = List.copyOf(dispatches);
      int end = -1;
      for (int i = 0; i < all.size() && (end < 0 || all.get(end).sequence != last); i++) {
        end = all.get(i).sequence <= last ? i : end;
      }
      long highest = last;
      for (int i = 0; i < end; i++) {
        if (all.get(i).topic.equals(all.get(end).topic)) {
          highest = Math.max(highest, all.get(i).sequence);
        }
      }
      return highest;
    }
  }

  private final Map<ConsumerId, History> histories = new ConcurrentHashMap<>();

  public RedeliveryMarks(Broker next) {
    super(next);
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (info.isDurable()) {
      histories.put(info.getConsumerId(), new History(info.getPrefetchSize()));
    }
    try {
      return super.addConsumer(context, info);
    } catch (Exception e) {
      histories.remove(info.getConsumerId());
      throw e;
    }
  }

  /** Transactions and priorities change the order with any store, and are left to the broker. */
  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    History history = histories.get(dispatch.getConsumerId());
    Message message = dispatch.getMessage();
    if (history != null
        && message != null
        && !message.isInTransaction()
        && message.getRegionDestination() instanceof Topic topic
        && !topic.isPrioritizedMessages()) {
      history.add(new Dispatch(topic, message.getMessageId().getBrokerSequenceId()));
    }
    super.preProcessDispatch(dispatch);
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    History history = histories.remove(info.getConsumerId());
    if (history != null && info.getLastDeliveredSequenceId() > 0) {
      info.setLastDeliveredSequenceId(history.highestUpTo(info.getLastDeliveredSequenceId()));
    }
    super.removeConsumer(context, info);
  }
}
