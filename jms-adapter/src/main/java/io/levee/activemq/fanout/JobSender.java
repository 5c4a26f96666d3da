package io.levee.activemq.fanout;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.Sender;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.MessageCopies;
import io.levee.store.Bytes;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.apache.activemq.DestinationDoesNotExistException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.scheduler.SchedulerBroker;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.TopicMessageStore;
import org.slf4j.Logger;

/**
 * Sends the message of a scheduled job as a {@link FanOut} in its batch, and tells the {@link
 * FiredJob} the outcome. The broker's own listener only logs a failure, and blocks on a full
 * destination. A second instance of it therefore builds the message, and sends it through this
 * filter, which is not part of the broker's chain.
 */
final class JobSender extends BrokerFilter {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final FanOuts fanOuts;

  private JobSender(Broker next, FanOuts fanOuts) {
    super(next);
    this.fanOuts = fanOuts;
  }

  /** Takes the place of {@code original} as a listener. Call before the first job is fired. */
  static void install(StoredJobSchedulers jobs, SchedulerBroker original, FanOuts fanOuts) {
    SchedulerBroker listener;
    try {
      listener =
          new SchedulerBroker(
              original.getBrokerService(), new JobSender(original.getNext(), fanOuts), jobs);
    } catch (Exception e) {
      throw new IllegalStateException("Cannot set up the delivery of scheduled messages", e);
    }
    listener.setMaxRepeatAllowed(Integer.MAX_VALUE); // checked when the job was accepted
    jobs.replaceListener(original, listener);
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    Optional<FiredJob> job = FiredJob.current().filter(fired -> !fired.delivery().hasBegun());
    if (job.isEmpty()) { // a side effect of the job's message, such as a dead letter
      super.send(producer, message);
    } else if (job.get().delivery().tryBegin(line(job.get(), message))) {
      fanOuts.quotas().sendJob(() -> send(job.get(), producer, message));
    }
  }

  /** A redelivery does not wait behind the jobs that a limit of the store holds back. */
  private static String line(FiredJob job, Message message) {
    return (job.isRedelivery() ? "again " : "") + message.getDestination().getQualifiedName();
  }

  private void send(FiredJob job, ProducerBrokerExchange producer, Message message) {
    if (wouldBlockOnTempStore(message)) {
      job.delivery().waitBriefly();
      return;
    }
    Optional<FanOutTransaction> shared = job.batch().take().map(FanOutTransaction.class::cast);
    try (InternalSend send = InternalSend.begin()) {
      FanOut fanOut =
          shared.isPresent()
              ? fanOuts.join(shared.get(), message, job.dueAtMillis())
              : fanOuts.begin(
                  message,
                  job.delivery().isAdmitted() ? FanOut.WhenFull.ACCEPT : FanOut.WhenFull.POSTPONE,
                  job.dueAtMillis());
      if (!stage(job, fanOut, send.follow(producer), message) && shared.isEmpty()) {
        job.delivery().waitFor(fanOut.room());
      }
    } catch (ResourceAllocationException e) {
      LOG.debug("Scheduled message {} waits for room", message.getMessageId(), e);
      job.delivery().waitBriefly();
    } catch (DestinationDoesNotExistException e) {
      if (message.getDestination().isTemporary() && shared.isEmpty()) {
        LOG.warn(
            "Dropped scheduled message {}: temporary destination {} no longer exists",
            message.getMessageId(),
            message.getDestination());
      } else {
        job.refused(e);
      }
    } catch (Exception e) {
      job.refused(e);
    } finally {
      if (!job.batch().isOpen()) { // also if the heap ran out before the send
        shared.ifPresent(FanOutTransaction::rollback);
      }
    }
  }

  /** Leaves the transaction in the job's batch, or rolls it back and returns false. */
  private boolean stage(
      FiredJob job, FanOut fanOut, ProducerBrokerExchange producer, Message message)
      throws Exception {
    FanOutTransaction transaction = fanOut.transaction();
    try {
      job.sendIn(transaction.getTransactionId());
      Sender route = job.isRedelivery() ? this::sendRedelivery : next::send;
      if (fanOut.stage(route, producer, message)) {
        job.batch().put(transaction);
      }
      return job.batch().isOpen();
    } finally {
      if (!job.batch().isOpen()) {
        transaction.rollback();
      }
    }
  }

  private boolean wouldBlockOnTempStore(Message message) {
    return !message.isPersistent()
        && message.getDestination().isQueue()
        && getBrokerService().getProducerSystemUsage().getTempUsage().isFull();
  }

  /** Sends a redelivery past the virtual destinations, which have forwarded it. */
  private void sendRedelivery(ProducerBrokerExchange producer, Message message) throws Exception {
    ActiveMQDestination name = message.getDestination();
    ConnectionContext context = producer.getConnectionContext();
    Destination target = context.getBroker().addDestination(context, name, false);
    while (FanOuts.forwards(target)) {
      target = ((DestinationFilter) target).getNext();
    }
    Optional<Bytes> recipient = MessageCopies.recipient(message);
    if (recipient.isPresent() && !hasSubscription(target, recipient.get())) {
      LOG.warn(
          "Dropped the redelivery of message {}: its subscription {} no longer exists",
          message.getMessageId(),
          JmsSubscriptions.readable(recipient.get()));
      return;
    }
    producer.setMutable(false); // so the broker does not look the destination up
    producer.setRegion(((RegionBroker) getAdaptor(RegionBroker.class)).getRegion(name));
    producer.setRegionDestination(target);
    next.send(producer, message);
  }

  private static boolean hasSubscription(Destination topic, Bytes name) throws IOException {
    return Arrays.stream(((TopicMessageStore) topic.getMessageStore()).getAllSubscriptions())
        .anyMatch(each -> JmsSubscriptions.name(each).equals(name));
  }
}
