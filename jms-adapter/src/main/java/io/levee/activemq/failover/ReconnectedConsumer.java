package io.levee.activemq.failover;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageId;

/** A queue consumer or durable subscriber of a client that has reconnected. */
final class ReconnectedConsumer {

  final Client client;
  final ConsumerId id;

  /** The number of the command that created it, which a replay keeps. */
  final int created;

  final DeliveryAlias alias = new DeliveryAlias();

  /** Null once client and broker are known to have the same order. */
  volatile ClientOrder order = new ClientOrder();

  /** Set while a consumer from before the reconnect has not shown that it acknowledges. */
  volatile Subscription unproven;

  /** When a branch was first refused because this consumer may be silent; null if none was. */
  volatile Long firstSuspicion;

  /** When the client was last told to close it; null if never. */
  volatile Long closeRequested;

  /** How many refused branches were known to be of its session. */
  final AtomicInteger ownRefusals = new AtomicInteger();

  /** How often each copy was refused. Only the connection's thread uses it. */
  final Map<MessageId, Integer> refusals = new HashMap<>();

  ReconnectedConsumer(Client client, ConsumerInfo info) {
    this.client = client;
    id = info.getConsumerId();
    created = info.getCommandId();
  }
}
