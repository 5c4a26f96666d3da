package io.levee.activemq.limit;

import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Message;
import java.util.List;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What ActiveMQ's periodic scan for expired messages leaves in memory. */
final class ExpiryScanTest extends MemoryCase {

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void theExpiryScanLeavesNothingInMemory(int count) throws Exception {
    policy.setMaxPageSize(4);
    startBroker();
    for (ActiveMQQueue queue : queues(count)) {
      publish(queue, 0, 29);
      Message wanted = message(sender, 29);
      wanted.setJMSType("wanted");
      sender.createProducer(queue).send(wanted);
      sender.commit();
    }
    restart();

    for (ActiveMQQueue queue : queues(count)) {
      region(queue).doBrowse(new InsertionCountList<>(), 400);
    }

    assertThat(broker.getSystemUsage().getMemoryUsage().getUsage()).isZero();
    for (ActiveMQQueue queue : queues(count)) {
      inSession(session -> expect(session.createConsumer(queue, "JMSType = 'wanted'"), 29, 30));
      assertDelivers(queue, 0, 29);
    }
    assertNothingIsLeft();
  }

  /** The expired messages do not count towards the scan's limit. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theExpiryScanEndsAfterItsNumberOfLiveMessages(boolean cached) throws Exception {
    policy.setUseCache(cached);
    startBroker();
    for (int number = 0; number < 12; number++) {
      send(QUEUE, number, number % 3 == 0 ? 0 : 3_000);
    }
    long expiry = System.currentTimeMillis() + 3_000;
    sender.commit();
    until(() -> System.currentTimeMillis() > expiry);

    region(QUEUE).doBrowse(new InsertionCountList<>(), 3);

    assertThat(region(QUEUE).getDestinationStatistics().getExpired().getCount()).isEqualTo(4);
    until(() -> region(DEAD_LETTERS).getPendingMessageCount() == 4);
    assertThat(region(QUEUE).getPendingMessageCount()).isEqualTo(8);
  }

  @Test
  void aBacklogThatTheScanDoesNotLoadStillExpires() throws Exception {
    startBroker();
    for (ActiveMQQueue queue : queues(4)) {
      publish(queue, 0, 30);
    }
    ActiveMQQueue first = queues(4).get(0);
    ActiveMQBytesMessage expired = storable(first, 30);
    expired.setExpiration(1);
    region(first).getMessageStore().addMessage(null, expired);
    policy.setExpireMessagesPeriod(20);
    restart();

    assertDelivers(DEAD_LETTERS, 30, 31);

    for (ActiveMQQueue queue : queues(4)) {
      assertDelivers(queue, 0, 30);
    }
    assertNothingIsLeft();
  }

  @Test
  void theExpiryScanExpiresWithoutFillingTheMemory() throws Exception {
    policy.setExpireMessagesPeriod(20);
    policy.setUseCache(false);
    startBroker();
    List<ActiveMQQueue> queues = queues(10);
    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 30);
    }

    ActiveMQQueue expiring = new ActiveMQQueue("expiring");
    int sent = 0;
    // On a slow machine a message expires on arrival, without the scan.
    while (region(expiring).getDestinationStatistics().getEnqueues().getCount() < 2) {
      int expired = ++sent;
      send(expiring, sent, 100L * sent);
      sender.commit();
      until(() -> region(DEAD_LETTERS).getPendingMessageCount() == expired);
    }

    assertThat(memoryPercent()).isLessThan(5);
    assertFlows();
    assertDelivers(DEAD_LETTERS, 1, sent + 1);
    for (ActiveMQQueue queue : queues) {
      assertDelivers(queue, 0, 30);
    }
    assertNothingIsLeft();
  }
}
