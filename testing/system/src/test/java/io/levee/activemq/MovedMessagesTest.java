package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.util.BrokerSupport;
import org.junit.jupiter.api.Test;

/** An operator moves messages, as a script does it: one step right after the other. */
final class MovedMessagesTest extends FaultCase {

  private static final ActiveMQQueue ASIDE = new ActiveMQQueue("aside");

  private int move(ActiveMQQueue from, ActiveMQQueue to) throws Exception {
    Queue queue = (Queue) broker.getDestination(from);
    return queue.moveMatchingMessagesTo(
        BrokerSupport.getConnectionContext(broker.getBroker()), "", to);
  }

  @Test
  void messagesThatAreMovedAwayAndBackAtOnceAreAllThere() throws Exception {
    start();
    for (int round = 0; round < 3; round++) {
      send("first", "second");
      assertThat(move(QUEUE, ASIDE)).isEqualTo(2);
      assertThat(move(ASIDE, QUEUE)).isEqualTo(2);
      assertThat(broker.getPersistenceAdapter().getDestinations()).contains(QUEUE, ASIDE);
      stop();
      start();
      assertThat(drain()).as("round %d", round).containsExactly("first", "second");
    }
  }
}
