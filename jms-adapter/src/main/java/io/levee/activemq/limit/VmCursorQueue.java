package io.levee.activemq.limit;

import io.levee.activemq.scheduler.FiredJob;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;

/**
 * Applies a quota to a queue with a VM cursor. Such a queue has no {@code storeUsage} of its own to
 * replace, so this repeats the queue's flow control ahead of it.
 */
final class VmCursorQueue extends DestinationFilter {

  private final QuotaUsage usage;

  VmCursorQueue(Destination queue, QuotaUsage usage) {
    super(queue);
    this.usage = usage;
  }

  QuotaUsage usage() {
    return usage;
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (message.isPersistent()) {
      Optional<FiredJob> job = InternalSend.job();
      if (usage.holdsBackSend()) {
        awaitRoom(producer);
      } else if (job.isPresent() && !InternalSend.isDeadLetter() && usage.member().isAtQuota()) {
        job.get().requireRoom(); // now, because the queue's own check overwrites the quota's note
      }
    }
    super.send(producer, message);
  }

  /** The broker purges only a queue that is not wrapped, and nothing else frees its memory. */
  @Override
  public void dispose(ConnectionContext context) throws IOException {
    if (DestinationSettings.base(this).orElseThrow() instanceof Queue queue) {
      queue.getMessages().clear();
    }
    super.dispose(context);
  }

  private void awaitRoom(ProducerBrokerExchange producer) throws Exception {
    if (usage.awaitRoom(producer)) {
      return;
    }
    if (producer.getConnectionContext().getStopping().get()) {
      throw new IOException("The connection closed while a send was blocked by a store quota.");
    }
    throw new ResourceAllocationException(
        "Persistent store is Full: %s has reached its limit of %d bytes. Retry when its consumers have caught up."
            .formatted(getActiveMQDestination(), usage.getLimit()));
  }
}
