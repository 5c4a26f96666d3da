package io.levee.activemq.fanout;

import io.levee.activemq.limit.DeadLetterSends;
import io.levee.activemq.scheduler.JobBatch;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import java.io.IOException;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.virtual.CompositeDestinationFilter;
import org.apache.activemq.broker.region.virtual.MirroredQueue;
import org.apache.activemq.broker.region.virtual.VirtualTopicInterceptor;
import org.apache.activemq.broker.scheduler.SchedulerBroker;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/**
 * Runs a send that goes to several destinations as a {@link FanOut}. It sits below all plug-ins, so
 * they see one ordinary send.
 */
public final class FanOutFilter extends BrokerFilter {

  /** Below this, only its retention limit makes a log topic refuse a message for its size. */
  private static final long LARGE_BYTES = 2 << 20;

  private final FanOuts fanOuts;
  private final BlockedSends blocked;
  private volatile long asyncFromBytes = Long.MAX_VALUE;

  public FanOutFilter(Broker next, FanOuts.Store store) {
    super(new UntransactedEvents(new DestinationRemovals(next, store)));
    this.fanOuts = new FanOuts(next.getBrokerService(), store);
    this.blocked = new BlockedSends(getNext(), fanOuts);
  }

  /**
   * Includes the asynchronous sends that are large enough for a log topic to refuse. Others are
   * left to the broker: they are never confirmed, and a commit each would halve their throughput.
   *
   * @param retainBytes the smallest size limit of a log topic
   */
  public void guardLogTopics(long retainBytes) {
    asyncFromBytes = Math.min(retainBytes, LARGE_BYTES) / 2; // a message's size is an estimate
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (!isEligible(message) || !fansOut(producer.getConnectionContext(), message)) {
      super.send(producer, message);
    } else if (message.isResponseRequired()) {
      blocked.send(producer, message);
    } else if (!fanOuts
        .begin(message, FanOut.WhenFull.GIVE_UP, System.currentTimeMillis())
        .send(getNext(), producer, message)) {
      super.send(producer, message); // only the destinations can throttle an asynchronous producer
    }
  }

  private boolean isEligible(Message message) {
    return !message.isInTransaction()
        && (message.isResponseRequired() || isLarge(message))
        && !DeadLetterSends.isUnderWay();
  }

  private boolean isLarge(Message message) {
    return asyncFromBytes != Long.MAX_VALUE && message.getSize() >= asyncFromBytes;
  }

  private boolean fansOut(ConnectionContext context, Message message) throws Exception {
    ActiveMQDestination name = message.getDestination();
    if (name.isComposite()) {
      return !isForScheduler(message);
    }
    Destination destination = getDestinationMap(name).get(name);
    if (destination == null && !name.isTemporary() && !isForScheduler(message)) {
      destination = context.getBroker().addDestination(context, name, false); // as the send would
    }
    return forwards(destination) && !isForScheduler(message);
  }

  private boolean isForScheduler(Message message) throws IOException {
    String management = ScheduledMessage.AMQ_SCHEDULER_MANAGEMENT_DESTINATION;
    String name = message.getDestination().getPhysicalName();
    return getBrokerService().isSchedulerSupport()
        && (JobBatch.isScheduled(message)
            || name.regionMatches(true, 0, management, 0, management.length()));
  }

  /** Only ActiveMQ's own interceptors are known to pass a transaction on with their copies. */
  public static boolean forwards(Destination destination) {
    return destination instanceof DestinationFilter filter
        && (filter instanceof VirtualTopicInterceptor
            || filter instanceof CompositeDestinationFilter
            || filter.getClass().getNestHost() == MirroredQueue.class
            || forwards(filter.getNext()));
  }

  @Override
  public void brokerServiceStarted() {
    super.brokerServiceStarted();
    if (getBrokerService().getJobSchedulerStore() instanceof StoredJobSchedulers jobs
        && getAdaptor(SchedulerBroker.class) instanceof SchedulerBroker scheduler) {
      JobSender.install(jobs, scheduler, fanOuts);
    }
  }
}
