package io.levee.activemq.fanout;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.limit.DeadLetterSends;
import io.levee.activemq.limit.Refusals;
import io.levee.activemq.scheduler.JobBatch;
import io.levee.activemq.scheduler.NewJob;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.Origin;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.ProxyTopicMessageStore;
import org.apache.activemq.store.TopicMessageStore;
import org.slf4j.Logger;

/**
 * Treats the job that ActiveMQ's redelivery plug-in makes of a failed message like a dead letter.
 * It replaces the message in one commit, which may use the disk reserve, and its message returns
 * only to the queue or the durable subscription that failed.
 */
public final class RedeliveryJobs extends BrokerFilter {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final StoreAccess store;
  private final boolean ownsJobs;

  public RedeliveryJobs(Broker next, StoreAccess store) {
    super(next);
    this.store = store;
    this.ownsJobs =
        getBrokerService().getJobSchedulerStore() instanceof StoredJobSchedulers own
            && own.isIn(store);
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    MessageReference failed = ownsJobs ? DeadLetterSends.original().orElse(null) : null;
    if (failed == null
        || !message.getMessageId().equals(failed.getMessageId())
        || !JobBatch.isScheduled(message)) {
      super.send(producer, message);
      return;
    }
    Subscription consumer = DeadLetterSends.subscription().orElse(null);
    if (failed.getRegionDestination() instanceof Destination source
        && message.getDestination().equals(failed.getMessage().getDestination())) {
      address(message, source, consumer);
    }
    try {
      for (NewJob job : JobBatch.collectRedeliveries(() -> super.send(producer, message))) {
        replaceBy(job);
      }
    } catch (IOException e) {
      Optional<Code> refusal = Refusals.find(e).map(StoreException::code);
      if (refusal
          .filter(code -> code == Code.VALUE_TOO_LARGE || !failed.isPersistent())
          .isEmpty()) {
        throw e;
      }
      // No later attempt can store this job, and the message must not keep its consumer's prefetch.
      LOG.warn(
          "Cannot schedule the redelivery of {}, so the dead-letter strategy gets it: {}",
          failed.getMessageId(),
          e.getMessage());
      super.sendToDeadLetterQueue(producer.getConnectionContext(), failed, consumer, e);
    } finally {
      // The broker caches the usage, which it has just been given as 0.
      var _ = getBrokerService().getSystemUsage().getJobSchedulerUsage().isFull();
    }
  }

  private static void address(Message message, Destination source, Subscription consumer)
      throws IOException {
    ActiveMQDestination name = source.getActiveMQDestination();
    if (name.isQueue() && !name.equals(message.getDestination())) { // a copy that names its topic
      message.setOriginalDestination(message.getDestination());
      message.setDestination(name);
    } else if (consumer instanceof DurableTopicSubscription
        && message.isPersistent()
        && !(source.getMessageStore() instanceof ProxyTopicMessageStore)) { // a log has no retries
      MessageCopies.retryLater(message, Origin.of(name, consumer));
    }
  }

  private void replaceBy(NewJob job) throws IOException {
    Consumer<StoreTransaction> write = job.start(System.currentTimeMillis());
    if (DeadLetterSends.replaceWith(write, job.bytes(), job::announce)) {
      return;
    }
    try { // the original is not stored
      store.call(open -> {
        StoreTransaction alone = open.begin();
        alone.useReserve();
        write.accept(alone);
        return alone.commit(CommitDurability.SYNC);
      });
    } finally {
      job.announce();
    }
  }

  /** Sends the message of such a job past the virtual destinations, which have forwarded it. */
  static final class Route extends BrokerFilter {

    Route(Broker next) {
      super(next);
    }

    @Override
    public void send(ProducerBrokerExchange producer, Message message) throws Exception {
      ActiveMQDestination name = message.getDestination();
      ConnectionContext context = producer.getConnectionContext();
      Destination target = context.getBroker().addDestination(context, name, false);
      while (FanOutFilter.forwards(target)) {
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
      super.send(producer, message);
    }

    private static boolean hasSubscription(Destination topic, Bytes name) throws IOException {
      return Arrays.stream(((TopicMessageStore) topic.getMessageStore()).getAllSubscriptions())
          .anyMatch(each -> JmsSubscriptions.name(each).equals(name));
    }
  }
}
