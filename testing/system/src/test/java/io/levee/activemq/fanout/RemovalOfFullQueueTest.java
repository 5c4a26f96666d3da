package io.levee.activemq.fanout;

import static io.levee.Tasks.inBackground;
import static io.levee.Tasks.until;
import static io.levee.system.Setups.addPlugin;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.usage.Usage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends that flow control holds up in a queue that is then removed. */
final class RemovalOfFullQueueTest extends RemovalCase {

  @Test
  void removingAFullQueueReleasesItsProducers() throws Exception {
    startWithQueues();
    fill(QUEUE); // no send waits for this one
    int sent = 0;

    for (Publisher publisher : Publisher.values()) {
      sent++;
      Destination full = fill(OTHER);
      Future<Void> send = inBackground(() -> publish(publisher));
      until(() -> blockedSends(full) == 1);

      remove(OTHER);

      send.get(60, SECONDS);
      assertThat(stored(HEALTHY)).as("%s", publisher).isEqualTo(sent);
    }
    Destination full = fill(OTHER);
    Future<Void> single = inBackground(() -> inSession(session -> send(session, OTHER, "m")));
    until(() -> blockedSends(full) == 1);
    connect().destroyDestination(OTHER);
    single.get(60, SECONDS);
    assertThat(stored(OTHER)).isZero();
    assertNothingIsOpen();
  }

  /** The queue has found itself full, and is removed before it postpones its copy. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueueThatIsRemovedWhileItAppliesFlowControlIsLeftOut(boolean timeoutThreadHasRun)
      throws Exception {
    policy(OTHER).setAdvisoryWhenFull(true);
    virtualTopic.setDropOnResourceLimit(true);
    addPlugin(
        broker,
        new BrokerPluginSupport() {
          @Override
          public void isFull(ConnectionContext context, Destination full, Usage<?> usage) {
            assertThatCode(() -> reach(Point.FULL, OTHER)).doesNotThrowAnyException();
          }
        });
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(timeoutThreadHasRun ? 10 : 0);
    startWithQueues();
    fill(QUEUE); // no send waits for this one
    Set<Thread> earlier = Thread.getAllStackTraces().keySet();

    for (Publisher publisher : List.of(Publisher.OPENWIRE, Publisher.LOCAL)) {
      fill(OTHER);
      if (timeoutThreadHasRun) {
        publish(publisher);
      }
      int before = stored(HEALTHY);
      at(
          Point.FULL,
          OTHER,
          () -> {
            remove(OTHER);
            until(() -> timeoutThreadsExcept(earlier).isEmpty());
          });

      inBackground(() -> publish(publisher)).get(60, SECONDS);

      assertThat(stored(HEALTHY)).as("%s", publisher).isEqualTo(before + 1);
      timeoutThreadsExcept(earlier).forEach(Thread::interrupt); // a stopped queue leaks it
    }
    assertNothingIsOpen();
  }

  private static List<Thread> timeoutThreadsExcept(Set<Thread> earlier) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(OTHER.getPhysicalName() + " Producer Flow"))
        .filter(thread -> !earlier.contains(thread))
        .toList();
  }
}
