package io.levee.activemq.logtopic;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.ReplayCase;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;

/** The plug-in works in a broker whose filter chain was built before its start. */
final class TopicLogBeforeStartTest extends ReplayCase {

  @Override
  public void configure(BrokerService toBeStarted) throws Exception {
    toBeStarted.setUseJmx(true);
    toBeStarted.getManagementContext().setCreateConnector(false);
    toBeStarted.setDestinations(new ActiveMQDestination[] {new ActiveMQTopic(TOPIC)});
    assertThat(toBeStarted.getBroker()).isNotNull();
    assertThat(toBeStarted.getAdminView()).as("created by start() on any store").isNull();
  }

  @Test
  void messagesAreLoggedAndReplayed() throws Exception {
    send("first run");
    restart();
    send("second run");
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("first run", "second run");
  }
}
