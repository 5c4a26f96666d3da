package io.levee.activemq.failover;

import static io.levee.Jms.receive;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.XaBrokerCase;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Test;

/**
 * A client receives every second message, for another one has those between. Then the broker is
 * started again and hands it all of them.
 */
final class AcknowledgedRangesTest extends XaBrokerCase {

  private static final List<String> ALL = List.of("1", "2", "3", "4", "5", "6", "7", "8");

  private Connection client() throws Exception {
    String settings =
        "?maxReconnectDelay=10&jms.consumerFailoverRedeliveryWaitPeriod=2000"
            + "&jms.redeliveryPolicy.initialRedeliveryDelay=0";
    return started("failover:(" + uri() + ")" + settings);
  }

  private void putForTwo(MessageConsumer ours) throws Exception {
    try (Connection other = started(uri());
        Session transacted = other.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer theirs = transacted.createConsumer(transacted.createQueue(QUEUE))) {
      put(ALL.toArray(String[]::new));
      assertThat(receive(ours, 3)).containsExactly("1", "3", "5");
      assertThat(receive(theirs, 1)).containsExactly("2");
    }
    await().until(() -> ((ActiveMQMessageConsumer) ours).getMessageSize() == ALL.size() - 3);
  }

  private void restartAtTheSameAddress() throws Exception {
    restart("0");
    await().until(() -> handedOut() == ALL.size());
  }

  private long handedOut() throws Exception {
    return broker
        .getDestination(new ActiveMQQueue(QUEUE))
        .getDestinationStatistics()
        .getInflight()
        .getCount();
  }

  /**
   * Receives three, has to begin again, and commits as many as are told, one time after the other.
   */
  private List<String> leftAfter(int... commits) throws Exception {
    List<String> left = new ArrayList<>(ALL);
    try (Connection client = client();
        Session transacted = client.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(transacted.createQueue(QUEUE))) {
      putForTwo(consumer);
      restartAtTheSameAddress();
      assertThatThrownBy(transacted::commit).isInstanceOf(TransactionRolledBackException.class);
      for (int count : commits) {
        List<String> received = receive(consumer, count);
        transacted.commit();
        left.removeAll(received);
      }
    }
    return left;
  }

  @Test
  void whatLiesBetweenAcknowledgedMessagesIsKept() throws Exception {
    assertThat(leftAfter(3)).containsExactly("2", "4", "6", "7", "8");
    assertThat(drain()).containsExactly("2", "4", "6", "7", "8");
  }

  @Test
  void whatIsAcknowledgedWithSomeFromBetweenDoesNotComeAgain() throws Exception {
    assertThat(leftAfter(5, 2)).containsExactly("8");
    assertThat(drain()).containsExactly("8");
  }

  @Test
  void oneAfterTheOtherIsAcknowledged() throws Exception {
    assertThat(leftAfter(1, 1, 1)).containsExactly("2", "4", "6", "7", "8");
    assertThat(drain()).containsExactly("2", "4", "6", "7", "8");
  }

  @Test
  void anAcknowledgementThatIsUnclearIsRefusedAndTakesNothing() throws Exception {
    assertThatThrownBy(() -> leftAfter(2)).isInstanceOf(JMSException.class);
    assertThat(drain()).containsExactlyElementsOf(ALL);
  }
}
