package io.levee.activemq.host;

import java.io.IOException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.store.TopicMessageStore;

/** A topic whose subscriptions meet a message only with a {@link SelectorGuard}. */
public class GuardedTopic extends Topic {

  public GuardedTopic(
      BrokerService broker,
      ActiveMQDestination name,
      TopicMessageStore store,
      DestinationStatistics all)
      throws Exception {
    super(broker, name, store, all, broker.getTaskRunnerFactory());
  }

  @Override
  public void addSubscription(ConnectionContext context, Subscription consumer) throws Exception {
    SelectorGuard.install(consumer);
    super.addSubscription(context, consumer);
  }

  @Override
  public void recoverRetroactiveMessages(ConnectionContext context, Subscription consumer)
      throws Exception {
    SelectorGuard.install(consumer);
    super.recoverRetroactiveMessages(context, consumer);
  }

  /** Marks the reference, as a queue does, because it stays dispatched until the commit. */
  @Override
  public void acknowledge(
      ConnectionContext context, Subscription consumer, MessageAck ack, MessageReference message)
      throws IOException {
    if (message instanceof IndirectMessageReference own && context.isInTransaction()) {
      own.setAcked(true);
    }
    super.acknowledge(context, consumer, ack, message);
  }

  @Override
  protected void dispatch(ConnectionContext context, Message message) throws Exception {
    consumers.forEach(SelectorGuard::install);
    super.dispatch(context, message);
  }
}
