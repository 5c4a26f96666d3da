package io.levee.perf;

import static io.levee.perf.Feature.BATCH;
import static io.levee.perf.Feature.BODY_BYTES;
import static io.levee.perf.Feature.timed;
import static io.levee.perf.JmsSteps.PLAIN;
import static io.levee.perf.JmsSteps.fill;
import static io.levee.perf.JmsSteps.receive;
import static io.levee.perf.JmsSteps.send;
import static io.levee.perf.ManagedBroker.PRIORITIZED;
import static io.levee.perf.ManagedBroker.QUEUE;
import static io.levee.perf.ManagedBroker.STORED;
import static io.levee.perf.ManagedBroker.TOPIC;

import io.levee.perf.Feature.Side;
import io.levee.perf.Feature.Work;
import io.levee.perf.JmsSteps.Shape;
import io.levee.system.TestBroker;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.XATransactionId;

/** The features of a broker through JMS and JMX, and of a cluster. */
final class BrokerFeatures {

  /** As {@link Work}, on a broker that has no queues. */
  interface OnBroker {
    double seconds(ManagedBroker broker, int n) throws Exception;
  }

  private static final ActiveMQQueue DLQ = new ActiveMQQueue("ActiveMQ.DLQ");
  private static final int COPIES = 4;
  private static final long TIME_TO_LIVE_MILLIS = 300;
  private static final Shape ODD = (_, message, i) -> message.setIntProperty("odd", i % 2);

  static final List<Feature> ALL =
      List.of(
          row("jms-send", 100, BrokerFeatures::sendEach),
          row("jms-send-batches", 500, BrokerFeatures::sendBatches),
          row("jms-consume", 500, (b, n) -> consume(b, n, 0)),
          row("jms-consume-transacted", 100, (b, n) -> consume(b, n, 1)),
          row("jms-tiny", 500, (b, n) -> inAndOut(b, n, 20, BATCH)),
          row("jms-10mib", 1, (b, n) -> inAndOut(b, n, 10 << 20, 0)),
          row(
              "jms-priorities",
              500,
              (b, n) -> {
                fill(b.jms, PRIORITIZED, n, (producer, _, i) -> producer.setPriority(i % 10));
                return timed(n, () -> drain(b, PRIORITIZED, n, 0));
              }),
          row("jms-selectors", 250, BrokerFeatures::selectors),
          row(
              "jms-browse",
              300,
              (b, n) -> {
                fill(b.jms, STORED, n, PLAIN);
                try (Session session = b.jms.createSession()) {
                  return timed(
                      n,
                      () -> {
                        Enumeration<?> all = session.createBrowser(STORED).getEnumeration();
                        return Collections.list(all).size();
                      });
                }
              }),
          row("jms-durable-catch-up", 100, BrokerFeatures::catchUp),
          row("jms-virtual-topic", 50, BrokerFeatures::virtualTopic),
          row(
              "jms-delayed",
              300,
              (b, n) ->
                  timed(
                      n,
                      () -> {
                        fill(
                            b.jms,
                            QUEUE,
                            n,
                            (_, message, _) ->
                                message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 1));
                        return b.await(QUEUE, n);
                      })),
          row("jms-expiry", 200, BrokerFeatures::expiry),
          row(
              "jms-dead-letters",
              100,
              (b, n) -> {
                fill(b.jms, STORED, n, PLAIN);
                return timed(n, () -> reject(b, n));
              }),
          row("jms-xa", 50, BrokerFeatures::xa),
          row(
              "jms-new-queues",
              20,
              (b, n) ->
                  timed(
                      n,
                      () -> {
                        for (int i = 0; i < n; i++) {
                          send(b.jms, new ActiveMQQueue("new." + i), 1, BODY_BYTES);
                        }
                        int created = b.view().getQueues().length;
                        b.removeQueues();
                        return created;
                      })),
          row("jms-subscribe", 20, BrokerFeatures::subscribeAndUnsubscribe),
          row(
              "jmx-purge",
              500,
              (b, n) -> {
                fill(b.jms, STORED, n, PLAIN);
                return timed(0, () -> b.view(STORED).purge(), () -> b.size(STORED));
              }),
          row("jmx-move", 200, (b, n) -> move(b, n, BATCH)),
          // ActiveMQ asks for a sync when it moves a message that was sent without a transaction.
          row("jmx-move-synced", 50, (b, n) -> move(b, n, 0)),
          // ActiveMQ's own copy repeats the first page instead of reading on.
          new Feature(
              "jmx-copy",
              200,
              on("levee", BrokerFeatures::copy),
              kahaDb("KahaDB's move", (b, n) -> move(b, n, BATCH))),
          row(
              "jmx-remove",
              200,
              (b, n) -> {
                fill(b.jms, STORED, 2 * n, ODD);
                return timed(
                    n,
                    () -> b.view(STORED).removeMatchingMessages("odd = 1"),
                    () -> b.size(STORED));
              }),
          row(
              "jmx-retry",
              100,
              (b, n) -> {
                fill(b.jms, STORED, n, PLAIN);
                reject(b, n);
                return timed(
                    n,
                    () -> {
                      b.view(DLQ).retryMessages();
                      return b.await(STORED, n);
                    });
              }),
          row(
              "jmx-browse",
              100,
              (b, n) -> {
                fill(b.jms, STORED, n, PLAIN);
                return timed(n, () -> b.view(STORED).browse().length);
              }));

  static final List<Feature> CLUSTER =
      List.of(
          replicated("cluster-send", 30, BrokerFeatures::sendEach),
          replicated("cluster-send-batches", 300, BrokerFeatures::sendBatches),
          replicated("cluster-consume", 300, (b, n) -> consume(b, n, 0)),
          replicated("cluster-10mib", 1, (b, n) -> inAndOut(b, n, 10 << 20, 0)),
          new Feature(
              "cluster-verify",
              500,
              CommandFeatures.afterStart(ByteCosts.READ),
              on("cluster", CommandFeatures::verify)),
          new Feature(
              "cluster-catch-up", 500, ByteCosts.WRITE, on("cluster", BrokerFeatures::rejoin)));

  private BrokerFeatures() {}

  static Feature row(String name, int size, OnBroker work) {
    return new Feature(name, size, on("levee", work), kahaDb("KahaDB", work));
  }

  /** KahaDB has no replication, and a cluster does all that a single node does. */
  private static Feature replicated(String name, int size, OnBroker work) {
    return new Feature(
        name, size, new Side("Levee, one node", true, on("levee", work)), on("cluster", work));
  }

  private static List<Side> kahaDb(String title, OnBroker work) {
    return Stream.of("kahadb", "kahadb-serial")
        .map(peer -> new Side(title, false, on(peer, work)))
        .toList();
  }

  static Work on(String name, OnBroker work) {
    return (bench, n) -> {
      ManagedBroker broker = bench.broker(name);
      try {
        return work.seconds(broker, n);
      } finally {
        broker.removeQueues();
      }
    };
  }

  /** Returns a branch's id that no other call returns. */
  static Xid newXid() {
    XATransactionId xid = new XATransactionId();
    xid.setGlobalTransactionId(ByteCosts.random(16));
    xid.setBranchQualifier(new byte[1]);
    return xid;
  }

  private static double sendEach(ManagedBroker b, int n) throws Exception {
    return timed(n, () -> send(b.jms, QUEUE, n, BODY_BYTES), () -> b.size(QUEUE));
  }

  private static double sendBatches(ManagedBroker b, int n) throws Exception {
    return timed(n, () -> fill(b.jms, QUEUE, n, PLAIN), () -> b.size(QUEUE));
  }

  private static double consume(ManagedBroker b, int n, int batch) throws Exception {
    fill(b.jms, STORED, n, PLAIN);
    return timed(n, () -> drain(b, STORED, n, batch));
  }

  private static double inAndOut(ManagedBroker b, int n, int bytes, int batch) throws Exception {
    return timed(
        n,
        () -> {
          send(b.jms, STORED, n, bytes, batch, PLAIN);
          return drain(b, STORED, n, 0);
        });
  }

  /** Also waits until the broker has processed the acknowledgements. */
  private static int drain(ManagedBroker b, ActiveMQQueue queue, int n, int batch)
      throws Exception {
    int received = receive(b.jms, queue, n, batch);
    b.await(queue, 0);
    return received;
  }

  private static double selectors(ManagedBroker b, int n) throws Exception {
    fill(b.jms, STORED, 2 * n, ODD);
    try (Session session = b.jms.createSession()) {
      return timed(
          0,
          () -> {
            MessageConsumer odd = session.createConsumer(STORED, "odd = 1");
            MessageConsumer even = session.createConsumer(STORED, "odd = 0");
            for (int i = 0; i < n; i++) {
              receive(odd, 1);
              receive(even, 1);
            }
            return b.await(STORED, 0);
          });
    }
  }

  private static double catchUp(ManagedBroker b, int n) throws Exception {
    subscribe(b, COPIES);
    fill(b.jms, TOPIC, n, PLAIN);
    try (Session session = b.jms.createSession()) {
      return timed(
          (long) COPIES * n,
          () -> {
            long received = 0;
            for (int i = 0; i < COPIES; i++) {
              try (MessageConsumer consumer = session.createDurableSubscriber(TOPIC, "s" + i)) {
                received += receive(consumer, n);
              }
            }
            return received;
          });
    } finally {
      unsubscribe(b, COPIES);
    }
  }

  /** An unsubscribe fails unless the subscription exists. */
  private static double subscribeAndUnsubscribe(ManagedBroker b, int n) throws Exception {
    return timed(
        0,
        () -> {
          subscribe(b, n);
          unsubscribe(b, n);
        },
        () -> b.view().getInactiveDurableTopicSubscribers().length);
  }

  private static void subscribe(ManagedBroker b, int n) throws Exception {
    try (Session session = b.jms.createSession()) {
      for (int i = 0; i < n; i++) {
        session.createDurableSubscriber(TOPIC, "s" + i).close();
      }
    }
  }

  private static void unsubscribe(ManagedBroker b, int n) throws Exception {
    try (Session session = b.jms.createSession()) {
      for (int i = 0; i < n; i++) {
        session.unsubscribe("s" + i);
      }
    }
  }

  private static double virtualTopic(ManagedBroker b, int n) throws Exception {
    for (int i = 0; i < COPIES; i++) {
      b.view().addQueue("Consumer.c" + i + ".VirtualTopic.orders");
    }
    return timed(
        (long) COPIES * n,
        () -> send(b.jms, new ActiveMQTopic("VirtualTopic.orders"), n, BODY_BYTES),
        () -> {
          long copies = 0;
          for (int i = 0; i < COPIES; i++) {
            copies += b.size(new ActiveMQQueue("Consumer.c" + i + ".VirtualTopic.orders"));
          }
          return copies;
        });
  }

  /** A consumer waits for the one live message after the expired ones. */
  private static double expiry(ManagedBroker b, int n) throws Exception {
    fill(
        b.jms,
        STORED,
        n + 1,
        (producer, _, i) -> producer.setTimeToLive(i <= n ? TIME_TO_LIVE_MILLIS : 0));
    Thread.sleep(TIME_TO_LIVE_MILLIS + 1);
    return timed(
        n,
        () -> {
          receive(b.jms, STORED, 1, 0);
          return b.await(DLQ, n);
        });
  }

  private static long reject(ManagedBroker b, int n) throws Exception {
    try (Session session = b.jms.createSession(Session.SESSION_TRANSACTED)) {
      MessageConsumer consumer = session.createConsumer(STORED);
      for (int i = 0; i < n; i++) {
        receive(consumer, 1);
        session.rollback();
      }
      return b.await(DLQ, n);
    }
  }

  /** Each branch receives and sends a message, and commits in two phases. */
  private static double xa(ManagedBroker b, int n) throws Exception {
    fill(b.jms, STORED, n, PLAIN);
    try (XAConnection jms = new ActiveMQXAConnectionFactory(b.active.url()).createXAConnection()) {
      jms.start();
      XASession session = jms.createXASession();
      MessageConsumer consumer = session.createConsumer(STORED);
      MessageProducer producer = session.createProducer(QUEUE);
      return timed(
          n,
          () -> {
            for (int i = 0; i < n; i++) {
              Xid xid = newXid();
              session.getXAResource().start(xid, XAResource.TMNOFLAGS);
              receive(consumer, 1);
              producer.send(JmsSteps.message(session, BODY_BYTES));
              session.getXAResource().end(xid, XAResource.TMSUCCESS);
              session.getXAResource().prepare(xid);
              session.getXAResource().commit(xid, false);
            }
            return b.await(QUEUE, n);
          });
    }
  }

  private static double move(ManagedBroker b, int n, int batch) throws Exception {
    send(b.jms, STORED, n, BODY_BYTES, batch, PLAIN);
    return timed(
        n,
        () -> {
          b.view(STORED).moveMatchingMessagesTo("", QUEUE.getQueueName());
          return b.await(QUEUE, n);
        });
  }

  private static double copy(ManagedBroker b, int n) throws Exception {
    fill(b.jms, STORED, n, PLAIN);
    return timed(
        n,
        () -> {
          b.view(STORED).copyMatchingMessagesTo("", QUEUE.getQueueName());
          return b.await(QUEUE, n);
        });
  }

  /** A follower that has missed the messages starts, and catches up. */
  private static double rejoin(ManagedBroker b, int n) throws Exception {
    b.cluster.awaitCaughtUp();
    TestBroker follower = b.cluster.others(b.active).getFirst();
    follower.kill();
    fill(b.jms, QUEUE, n, PLAIN);
    return timed(
        n,
        () -> {
          follower.launch();
          b.cluster.awaitCaughtUp();
        },
        () -> b.size(QUEUE));
  }
}
