package io.levee.activemq.deadletter;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.destination.DeadLetterSends;
import io.levee.activemq.limit.CommitPart;
import io.levee.activemq.limit.Refusals;
import io.levee.activemq.scheduler.JobBatch;
import io.levee.activemq.scheduler.NewJob;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.Origin;
import io.levee.activemq.transaction.ScheduledSends;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.ProxyTopicMessageStore;
import org.slf4j.Logger;

/**
 * Treats the job that ActiveMQ's redelivery plug-in makes of a failed message like a dead letter.
 * It replaces the message in one commit, which may use the disk reserve, and its message returns
 * only to the queue or the durable subscription that failed.
 */
public final class RedeliveryJobs {

  private record JobPart(NewJob job, Consumer<StoreTransaction> writer) implements CommitPart {
    @Override
    public void write(StoreTransaction transaction) {
      writer.accept(transaction);
    }

    @Override
    public void ended(Throwable failure) {
      if (failure == null) {
        job.announce();
      }
    }
  }

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final ScheduledSends scheduled;
  private final DeadLetterAddresses letters;
  private final BrokerService broker;
  private final StoreAccess store;

  public RedeliveryJobs(
      ScheduledSends scheduled,
      DeadLetterAddresses letters,
      BrokerService broker,
      StoreAccess store) {
    this.scheduled = scheduled;
    this.letters = letters;
    this.broker = broker;
    this.store = store;
  }

  /**
   * Returns false, and does nothing, unless the scheduled {@code message} replaces a failed one.
   */
  public boolean schedule(ProducerBrokerExchange producer, Message message) throws Exception {
    DeadLetter letter = scheduled.ownsJobs() ? DeadLetter.current().orElse(null) : null;
    if (letter == null || !message.getMessageId().equals(letter.message().getMessageId())) {
      return false;
    }
    MessageReference failed = letter.message();
    Subscription consumer = letter.consumer();
    if (failed.getRegionDestination() instanceof Destination source
        && message.getDestination().equals(failed.getMessage().getDestination())) {
      address(message, source, consumer);
    }
    try {
      for (NewJob job : JobBatch.collectRedeliveries(() -> scheduled.send(producer, message))) {
        replaceBy(job, letter.sends());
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
      letters.sendToDeadLetterQueue(producer.getConnectionContext(), failed, consumer, e);
    } finally {
      // The broker caches the usage, which it has just been given as 0.
      var _ = broker.getSystemUsage().getJobSchedulerUsage().isFull();
    }
    return true;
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

  private void replaceBy(NewJob job, DeadLetterSends sends) throws IOException {
    Consumer<StoreTransaction> write = job.start(System.currentTimeMillis());
    if (sends.isOpen()) {
      sends.add(new JobPart(job, write), job.bytes());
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
}
