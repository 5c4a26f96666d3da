package io.levee.activemq;

import io.levee.activemq.deadletter.DeadLetterAddresses;
import io.levee.activemq.deadletter.RedeliveryJobs;
import io.levee.activemq.destination.DurableAuditSize;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.fanout.DestinationRemovals;
import io.levee.activemq.fanout.FanOuts;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.redelivery.Redeliveries;
import io.levee.activemq.scheduler.JobBatch;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.transaction.ScheduledSends;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.usage.Usage;

/**
 * The filter below the log topics, which decides how messages enter and leave destinations. Each
 * method lists its rules in order. To the filters above it, a fan-out is one ordinary send.
 */
final class DeliveryFilter extends BrokerFilter {

  final FanOuts fanOuts;
  private final ScheduledSends scheduled;
  private final RedeliveryJobs redeliveryJobs;
  private final DeadLetterAddresses letters;
  private final DestinationRemovals removals;
  private final Redeliveries redeliveries;
  private final boolean hasScheduler;

  DeliveryFilter(Broker next, StoreHandle handle, AdapterSettings settings) {
    super(next);
    // The broker has just added its scheduler to the chain by the same setting.
    hasScheduler = getBrokerService().isSchedulerSupport();
    fanOuts = new FanOuts(next, handle);
    letters = new DeadLetterAddresses(next, handle);
    scheduled = new ScheduledSends(next, handle, this::route);
    redeliveryJobs = new RedeliveryJobs(scheduled, letters, next.getBrokerService(), handle);
    redeliveries = new Redeliveries(next, settings::maxCrashes);
    removals = new DestinationRemovals(next, handle);
  }

  @Override
  public void start() throws Exception {
    next.start();
    scheduled.start();
    DurableAuditSize.enlargeStored(getBrokerService());
  }

  /**
   * Jobs fire only while the broker runs. Before its start and during its stop, the broker can fail
   * to send a job's message, and only logs that.
   */
  @Override
  public void brokerServiceStarted() {
    next.brokerServiceStarted();
    if (getBrokerService().getJobSchedulerStore() instanceof StoredJobSchedulers jobs) {
      fanOuts.sendJobsOf(jobs);
      getBrokerService().addPreShutdownHook(jobs::brokerStopping);
      jobs.brokerStarted();
    }
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (!hasScheduler || !JobBatch.isScheduled(message)) {
      route(producer, message);
    } else if (!redeliveryJobs.schedule(producer, message)) {
      scheduled.send(producer, message);
    }
  }

  private void route(ProducerBrokerExchange producer, Message message) throws Exception {
    if (InternalSend.isGivingUp()) {
      letters.send(producer, message);
    } else {
      fanOuts.send(producer, message);
    }
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    try {
      next.commitTransaction(context, id, onePhase);
    } catch (Exception e) {
      scheduled.commitFailed();
      throw e;
    }
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Subscription added = redeliveries.addConsumer(context, info);
    DurableAuditSize.enlarge(getBrokerService(), added);
    return added;
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    redeliveries.removingConsumer(context, info);
    next.removeConsumer(context, info);
  }

  @Override
  public Response messagePull(ConnectionContext context, MessagePull pull) throws Exception {
    redeliveries.pulling(pull);
    return next.messagePull(context, pull);
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    next.preProcessDispatch(dispatch);
    redeliveries.dispatching(dispatch);
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    next.acknowledge(consumer, ack);
    redeliveries.acknowledged(ack);
  }

  @Override
  public boolean sendToDeadLetterQueue(
      ConnectionContext context, MessageReference message, Subscription consumer, Throwable cause) {
    return letters.sendToDeadLetterQueue(context, message, consumer, cause);
  }

  @Override
  public void removeDestination(ConnectionContext context, ActiveMQDestination name, long timeout)
      throws Exception {
    if (!removals.keeps(context, name)) {
      removals.remove(name, () -> next.removeDestination(context, name, timeout));
    }
  }

  @Override
  public void removeDestinationInfo(ConnectionContext context, DestinationInfo info)
      throws Exception {
    removals.remove(info.getDestination(), () -> next.removeDestinationInfo(context, info));
  }

  @Override
  public ConnectionContext getAdminConnectionContext() {
    return removals.withoutMarkOfSweep(next.getAdminConnectionContext());
  }

  // The advisories and dead letters of the following events stay out of a fan-out's transaction.

  @Override
  public void messageExpired(
      ConnectionContext context, MessageReference message, Subscription consumer) {
    DeadLetterAddresses.expire(
        context, () -> next.messageExpired(FanOuts.outside(context), message, consumer));
  }

  @Override
  public Destination addDestination(
      ConnectionContext context, ActiveMQDestination name, boolean createIfTemporary)
      throws Exception {
    return next.addDestination(FanOuts.outside(context), name, createIfTemporary);
  }

  @Override
  public void isFull(ConnectionContext context, Destination destination, Usage<?> usage) {
    next.isFull(FanOuts.outside(context), destination, usage);
  }

  @Override
  public void fastProducer(
      ConnectionContext context, ProducerInfo producer, ActiveMQDestination name) {
    next.fastProducer(FanOuts.outside(context), producer, name);
  }

  @Override
  public void messageDelivered(ConnectionContext context, MessageReference message) {
    next.messageDelivered(FanOuts.outside(context), message);
  }
}
