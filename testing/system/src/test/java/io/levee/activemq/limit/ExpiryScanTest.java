package io.levee.activemq.limit;

import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Message;
import java.time.Duration;
import java.util.List;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What ActiveMQ's periodic scan for expired messages leaves in memory. */
final class ExpiryScanTest extends MemoryCase {

  /** The queue pages in 4 for a consumer, and only the expiry scan goes further. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSelectorReachesAsFarAsTheExpiryScan(boolean atTheMark) throws Exception {
    policy.setMaxPageSize(4);
    policy.setMaxExpirePageSize(12);
    startBroker();
    if (atTheMark) {
      reachTheMark();
    }
    publish(QUEUE, 0, 10);
    Message wanted = message(sender, 10);
    wanted.setJMSType("wanted");
    sender.createProducer(QUEUE).send(wanted);
    sender.commit();

    region(QUEUE).doBrowse(new InsertionCountList<>(), 12);

    assertThat(region(QUEUE).getMemoryUsage().getUsage() == 0).isEqualTo(atTheMark);
    inSession(session -> expect(session.createConsumer(QUEUE, "JMSType = 'wanted'"), 10, 11));
  }

  /** The last broker starts with backlogs that would fill the memory. */
  @ParameterizedTest
  @CsvSource({"2, 57, 61", "3, 70, 72", "4, 0, 0"})
  void theExpiryScanLoadsUpToTheMarkUnlessItWouldFillTheMemory(int count, int least, int most)
      throws Exception {
    policy.setMaxPageSize(4);
    policy.setExpireMessagesPeriod(Duration.ofDays(1).toMillis());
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

    assertThat(memoryPercent()).isBetween(least, most);
    for (ActiveMQQueue queue : queues(count)) {
      inSession(session -> expect(session.createConsumer(queue, "JMSType = 'wanted'"), 29, 30));
      assertDelivers(queue, 0, 29);
    }
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(strings = {"consumed", "purged", "removed"})
  void theScanLoadsAgainWhenTheOtherBacklogsAreGone(String how) throws Exception {
    policy.setExpireMessagesPeriod(Duration.ofDays(1).toMillis());
    startBroker();
    publish(QUEUE, 0, 20);
    for (ActiveMQQueue queue : queues(4)) {
      publish(queue, 0, 30);
    }
    restart();

    for (ActiveMQQueue queue : queues(4)) {
      switch (how) {
        case "consumed" -> assertDelivers(queue, 0, 30);
        case "purged" -> region(queue).purge();
        default -> broker.removeDestination(queue);
      }
      region(queue).doBrowse(new InsertionCountList<>(), 400);
      region(QUEUE).doBrowse(new InsertionCountList<>(), 400);
      assertThat(region(QUEUE).getMemoryUsage().getUsage()).isZero();
    }
    region(QUEUE).doBrowse(new InsertionCountList<>(), 400);

    assertThat(region(QUEUE).getMemoryUsage().getUsage()).isGreaterThan(20L * BODY_BYTES);
    assertDelivers(QUEUE, 0, 20);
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

    until(() -> memoryPercent() >= 70);
    ActiveMQQueue expiring = new ActiveMQQueue("expiring");
    int sent = 0;
    // On a slow machine a message expires on arrival, without the scan.
    while (region(expiring).getDestinationStatistics().getEnqueues().getCount() < 2) {
      int expired = ++sent;
      send(expiring, sent, 100L * sent);
      sender.commit();
      until(() -> region(DEAD_LETTERS).getPendingMessageCount() == expired);
    }

    assertThat(memoryPercent()).isLessThan(85); // each scan can add one message beyond the mark
    assertFlows();
    assertDelivers(DEAD_LETTERS, 1, sent + 1);
    for (ActiveMQQueue queue : queues) {
      assertDelivers(queue, 0, 30);
    }
    assertNothingIsLeft();
  }
}
