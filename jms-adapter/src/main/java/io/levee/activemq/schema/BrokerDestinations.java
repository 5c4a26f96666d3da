package io.levee.activemq.schema;

import io.levee.store.DestinationOptions;

/**
 * The options with which a broker declares its destinations. The store keeps expired messages,
 * because the broker expires them itself.
 */
public final class BrokerDestinations {

  /** A queue has one lane for each {@link PriorityBand}. */
  public static final DestinationOptions QUEUE_OPTIONS =
      DestinationOptions.DEFAULT.withLanes(PriorityBand.SERVED.length).keepingExpired();

  public static final DestinationOptions TOPIC_OPTIONS =
      DestinationOptions.DEFAULT.keepingExpired();

  private BrokerDestinations() {}
}
