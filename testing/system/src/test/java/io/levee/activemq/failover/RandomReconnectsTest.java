package io.levee.activemq.failover;

import static io.levee.Jms.send;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FailoverCase;
import io.levee.system.TestBroker.Store;
import io.levee.testkit.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.XATransactionId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Long-lived XA sessions move orders from A to B while their connections are cut at random. */
final class RandomReconnectsTest extends FailoverCase {

  private static final int CUTS = Integer.getInteger("levee.cuts", 25);
  private static final int ORDERS_PER_CUT = 12;

  private final long seed = Seeds.next();
  private final AtomicInteger branches = new AtomicInteger();
  private final Queue<String> booked = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "1, true", "3, true"})
  void everyOrderIsBookedOnce(int batch, boolean individualAcks) throws Exception {
    start(Store.LEVEE);
    // Each lost connection counts as a redelivery of everything that it had prefetched.
    var factory =
        new ActiveMQXAConnectionFactory(url() + "&jms.redeliveryPolicy.maximumRedeliveries=-1");
    factory.setTransactedIndividualAck(individualAcks);
    factory.getRedeliveryPolicy().setInitialRedeliveryDelay(10);
    factory.getRedeliveryPolicy().setRedeliveryDelay(10);
    List<Connection> connections = List.of(connect(factory), connect(factory));
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> workers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      XASession session = ((XAConnection) connections.get(i % 2)).createXASession();
      workers.add(threads.submit(() -> work(session, batch)));
    }
    try {
      disrupt(connections);
      // The count leaves out what a prepared branch holds, and that branch may still roll back.
      until(() -> workers.stream().anyMatch(Future::isDone) || stored(A) == 0);
      int all = CUTS * ORDERS_PER_CUT;
      until(() -> workers.stream().anyMatch(Future::isDone) || booked.size() >= all);
    } finally {
      stopped = true;
      threads.shutdown();
    }
    for (Future<?> worker : workers) {
      worker.get();
    }
    List<String> orders =
        IntStream.range(0, CUTS * ORDERS_PER_CUT).mapToObj(Integer::toString).toList();
    assertThat(booked).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(orders);
    assertThat(stored(B)).as("seed %d", seed).isEqualTo(orders.size());
    assertThat(broker.getBroker().getPreparedTransactions(null)).isEmpty();
  }

  private void disrupt(List<Connection> connections) throws Exception {
    Random random = new Random(seed);
    Session feeder = connect().createSession(Session.SESSION_TRANSACTED);
    for (int cut = 0; cut < CUTS; cut++) {
      for (int i = 0; i < ORDERS_PER_CUT; i++) {
        send(feeder, A, Integer.toString(cut * ORDERS_PER_CUT + i));
      }
      feeder.commit();
      LockSupport.parkNanos(random.nextInt(40_000_000));
      cut(connections.get(random.nextInt(connections.size())));
    }
  }

  private Void work(XASession session, int batch) throws Exception {
    XAResource resource = session.getXAResource();
    MessageConsumer consumer = session.createConsumer(A);
    MessageProducer producer = session.createProducer(B);
    while (!stopped) {
      Xid xid = nextXid();
      resource.start(xid, XAResource.TMNOFLAGS);
      try {
        List<String> orders = forward(consumer, producer, batch);
        if (commit(resource, xid)) {
          booked.addAll(orders);
        }
      } catch (IllegalStateException rollbackOnly) {
        end(resource, xid, XAResource.TMFAIL);
        resource.rollback(xid);
      }
    }
    return null;
  }

  private Xid nextXid() {
    XATransactionId xid = new XATransactionId();
    xid.setGlobalTransactionId(ByteBuffer.allocate(4).putInt(branches.incrementAndGet()).array());
    xid.setBranchQualifier(new byte[] {1});
    return xid;
  }

  private static List<String> forward(MessageConsumer from, MessageProducer to, int batch)
      throws JMSException {
    List<String> orders = new ArrayList<>();
    for (Message order; orders.size() < batch && (order = from.receive(20)) != null; ) {
      orders.add(((TextMessage) order).getText());
      to.send(order);
    }
    return orders;
  }

  /** Returns false if the client has noticed that the branch lost a message. */
  private static boolean end(XAResource resource, Xid xid, int flags) {
    try {
      resource.end(xid, flags);
      return true;
    } catch (XAException e) {
      return false;
    }
  }

  /** Like Narayana, it sends no rollback after a prepare that reported one. */
  private static boolean commit(XAResource resource, Xid xid) throws XAException {
    if (!end(resource, xid, XAResource.TMSUCCESS)) {
      resource.rollback(xid);
      return false;
    }
    try {
      if (resource.prepare(xid) == XAResource.XA_RDONLY) {
        return true;
      }
    } catch (XAException e) {
      if (e.errorCode < XAException.XA_RBBASE || e.errorCode > XAException.XA_RBEND) {
        resource.rollback(xid);
      }
      return false;
    }
    resource.commit(xid, false);
    return true;
  }
}
