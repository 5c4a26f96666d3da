package io.levee.activemq.transaction;

import static io.levee.Branches.xid;
import static io.levee.Jms.nextText;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.XaBrokerCase;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.CompositeDestinationInterceptor;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.usage.MemoryUsage;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue pages in each message of a recovered branch once, also when its cache turns off. */
final class RecoveredBranchPagingTest extends XaBrokerCase {

  /** Each has its own producer, so the queue's duplicate audit forgets the first ones. */
  private static final List<String> MANY =
      IntStream.range(0, 1_100).mapToObj(number -> "m" + number).toList();

  private final AtomicReference<ThrowingCallable> traffic = new AtomicReference<>(() -> {});

  @Test
  void committedSendsAreNotReadAgain() throws Exception {
    resource.start(xid(1), XAResource.TMNOFLAGS);
    for (String text : MANY) {
      send(session, text);
    }
    prepareAndRestart();
    resource.commit(xid(1), false);

    assertHeldMessageIsNotReadAgain();
  }

  @Test
  void messagesReturnedByARollbackAreNotReadAgain() throws Exception {
    put(MANY.toArray(String[]::new));
    queue(QUEUE).setMaxPageSize(MANY.size()); // a branch receives at most one page
    resource.start(xid(1), XAResource.TMNOFLAGS);
    MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
    for (String text : MANY) {
      assertThat(nextText(consumer)).isEqualTo(text);
    }
    prepareAndRestart();
    resource.rollback(xid(1));

    assertHeldMessageIsNotReadAgain();
  }

  @Test
  void sendsAfterTheCommitFollowItsMessagesOnce() throws Exception {
    prepareSend(1, "branch");
    restart("0");
    put("early");
    resource.commit(xid(1), false);
    put(MANY.toArray(String[]::new));
    putWithoutCache("later");

    try (Connection holder = started(uri())) {
      hold(holder, 2); // "early" and "branch", in the order of their commits

      List<String> rest = new ArrayList<>(MANY);
      rest.add("later");
      assertThat(drain()).isEqualTo(rest);
      assertThat(deadLetters()).isZero();
    }
  }

  @Test
  void aCommitLeavesMemoryForOtherQueues() throws Exception {
    resource.start(xid(1), XAResource.TMNOFLAGS);
    for (String queue : List.of("first", "second")) {
      MessageProducer producer = session.createProducer(session.createQueue(queue));
      for (int i = 0; i < 100; i++) {
        Message message = session.createMessage();
        message.setStringProperty("filler", "x".repeat(10_000));
        producer.send(message);
      }
    }
    prepareAndRestart();
    MemoryUsage memory = broker.getSystemUsage().getMemoryUsage();
    memory.setLimit(1 << 20);

    resource.commit(xid(1), false);

    assertThat(memory.getPercentUsage()).isLessThan(100);
  }

  @Test
  void trafficDuringACommitStrandsNothing() throws Exception {
    prepareSend(1, "branch");
    put("old");
    restart("0");
    List<String> received = new CopyOnWriteArrayList<>();
    beforeTheQueueCounts(() -> {
      put("first");
      received.addAll(drain());
      put("second");
    });

    resource.commit(xid(1), false);

    received.addAll(drain());
    assertThat(received).containsExactlyInAnyOrder("old", "branch", "first", "second");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void trafficDuringARollbackStrandsNothing(boolean byOperator) throws Exception {
    put("returned");
    prepareTake(1, "returned");
    put("old");
    restart("0");
    List<String> received = new CopyOnWriteArrayList<>();
    beforeTheQueueCounts(() -> {
      received.addAll(drain());
      put("new");
    });

    if (byOperator) {
      manage("rollbackBranch", 1);
    } else {
      resource.rollback(xid(1));
    }

    received.addAll(drain());
    assertThat(received).containsExactly("returned", "old", "new");
  }

  private void beforeTheQueueCounts(ThrowingCallable step) {
    traffic.set(step);
  }

  /** Runs the traffic after the store has ended a branch and before the queue is told. */
  @Override
  protected void configure(BrokerService starting) {
    DestinationInterceptor timing =
        new CompositeDestinationInterceptor(new DestinationInterceptor[0]) {
          @Override
          public Destination intercept(Destination queue) {
            return new DestinationFilter(queue) {
              @Override
              public void clearPendingMessages(int count) {
                assertThatCode(traffic.getAndSet(() -> {})).doesNotThrowAnyException();
                super.clearPendingMessages(count);
              }
            };
          }
        };
    starting.setDestinationInterceptors(new DestinationInterceptor[] {timing});
  }

  private void assertHeldMessageIsNotReadAgain() throws Exception {
    try (Connection holder = started(uri())) {
      hold(holder, 1);
      assertThat(drain()).isEqualTo(MANY.subList(1, MANY.size()));

      putWithoutCache("later");

      assertThat(drain()).containsExactly("later");
      assertThat(deadLetters()).isZero();
    }
  }

  private void prepareAndRestart() throws Exception {
    resource.end(xid(1), XAResource.TMSUCCESS);
    resource.prepare(xid(1));
    restart("0");
  }

  /** Prefetches the first messages of the queue and never receives them. */
  private void hold(Connection holder, int count) throws Exception {
    Session manual = holder.createSession(false, Session.CLIENT_ACKNOWLEDGE);
    manual.createConsumer(manual.createQueue(QUEUE + "?consumer.prefetchSize=" + count));
    Destination queue = queue(QUEUE);
    await().until(() -> queue.getDestinationStatistics().getInflight().getCount() == count);
  }

  /** The queue turns its cache off at a send that finds its memory more than 70 % full. */
  private void putWithoutCache(String text) throws Exception {
    MemoryUsage memory = queue(QUEUE).getMemoryUsage();
    long limit = memory.getLimit();
    memory.setLimit(memory.getUsage() * 5 / 4);
    put(text);
    memory.setLimit(limit);
  }

  private long deadLetters() throws Exception {
    return queue("ActiveMQ.DLQ").getDestinationStatistics().getMessages().getCount();
  }

  private Destination queue(String name) throws Exception {
    return broker.getDestination(new ActiveMQQueue(name));
  }
}
