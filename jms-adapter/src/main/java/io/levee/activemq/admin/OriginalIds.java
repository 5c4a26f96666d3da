package io.levee.activemq.admin;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.limit.Protocols;
import io.levee.activemq.schema.MessageCopies;
import java.io.IOException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.AbstractRegion;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageDispatch;
import org.slf4j.Logger;

/**
 * Shows JMS and AMQP consumers the producer's id of a message that {@link MessageCopies} has given
 * another. Only the id's text changes, and these clients do not acknowledge by it. STOMP clients
 * do, consoles pass what they browse to JMX, and a bridge may serve either; they get the copy's id.
 */
public final class OriginalIds {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private OriginalIds() {}

  public static void show(BrokerService broker, MessageDispatch dispatch) {
    Message message = dispatch.getMessage();
    if (message != null
        && message.getOriginalDestination() != null
        && MessageCopies.isTagged(message.getMessageId())) {
      try {
        adapt(dispatch, consumer(broker, dispatch));
      } catch (IOException e) {
        LOG.warn("Cannot read the properties of {}", message.getMessageId(), e);
      }
    }
  }

  private static void adapt(MessageDispatch dispatch, Subscription consumer) throws IOException {
    if (consumer == null || consumer.isBrowser()) {
      return;
    }
    Message copy = dispatch.getMessage().copy(); // the original is shared
    ConnectionContext context = consumer.getContext();
    if (context.isNetworkConnection() || consumer.getConsumerInfo().isNetworkSubscription()) {
      if (MessageCopies.recipient(copy).isPresent()) {
        copy.removeProperty(MessageCopies.SUBSCRIPTION); // the other broker does not have it
        dispatch.setMessage(copy);
      }
    } else if (context.getWireFormatInfo() != null // only OpenWire has one
        || !Protocols.isRemote(context)
        || Protocols.isAmqp(context)) {
      MessageCopies.showOriginalId(copy);
      dispatch.setMessage(copy);
    }
  }

  private static Subscription consumer(BrokerService broker, MessageDispatch dispatch) {
    RegionBroker regions = (RegionBroker) broker.getRegionBroker();
    AbstractRegion region =
        (AbstractRegion)
            (dispatch.getMessage().getDestination().isQueue()
                ? regions.getQueueRegion()
                : regions.getTopicRegion());
    return region.getSubscriptions().get(dispatch.getConsumerId());
  }
}
