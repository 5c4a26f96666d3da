package io.levee.perf;

import io.levee.activemq.LeveePersistenceAdapter;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.ActiveMQQueue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The heap that one large JMS transaction needs beyond its bodies, which the broker itself holds
 * until the commit. The result is an upper bound for the store: it includes the broker's message
 * objects and the client. The live heap is sampled by full collections, so times mean nothing here.
 */
@Command(
    name = "large-transaction",
    description = "Measures the extra heap that one large JMS transaction needs.")
final class LargeTransaction extends SmallHeapScenario {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  private static final double MIB = 1 << 20;
  private static final double MAX_EXTRA_MIB = 32;
  private static final long SAMPLE_MILLIS = 5;

  @Option(names = "--messages", description = "Messages in the transaction.", defaultValue = "600")
  private int messages;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "200000")
  private int bodyBytes;

  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicLong peakBytes = new AtomicLong();

  @Override
  void measure(Workplace workplace) throws Exception {
    BrokerService broker = new BrokerService();
    broker.setUseJmx(false);
    broker.setDataDirectoryFile(workplace.fresh("broker").toFile());
    broker.setPersistenceAdapter(new LeveePersistenceAdapter());
    broker.getSystemUsage().getMemoryUsage().setPercentOfJvmHeap(70);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    TransportConnector connector = broker.addConnector("tcp://127.0.0.1:0");
    broker.start();
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(connector.getConnectUri());
    factory.setAlwaysSyncSend(true); // so that the broker holds all that is counted as sent
    try (Connection connection = factory.createConnection()) {
      Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
      long idle = liveHeap();
      sendWhileSampling(session);
      metric("heap_limit", Runtime.getRuntime().maxMemory() / MIB, "MiB");
      metric("transaction", sentBytes.get() / 1e6, "MB");
      int stored = broker.getDestination(QUEUE).getMessageStore().getMessageCount();
      atLeast("stored", stored, messages, "messages");
      atMost("extra_heap", (peakBytes.get() - idle) / MIB, MAX_EXTRA_MIB, "MiB");
      broker.removeDestination(QUEUE);
      metric("retained_heap", (liveHeap() - idle) / MIB, "MiB");
    } finally {
      broker.stop();
    }
  }

  private void sendWhileSampling(Session session) throws JMSException {
    byte[] body = new byte[bodyBytes];
    new Random(1).nextBytes(body);
    MessageProducer producer = session.createProducer(QUEUE);
    ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    // A collection takes longer in a fuller heap, and the sends repeat the same batch over and
    // over.
    long sendMillis = SAMPLE_MILLIS + (long) messages * bodyBytes / 10_000_000;
    Future<?> sampling =
        sampler.scheduleWithFixedDelay(this::sample, 0, sendMillis, TimeUnit.MILLISECONDS);
    try {
      for (int i = 0; i < messages; i++) {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(body);
        producer.send(message);
        sentBytes.addAndGet(bodyBytes);
      }
      sampling.cancel(false);
      sampling =
          sampler.scheduleWithFixedDelay(this::sample, 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
      session.commit();
      sample();
    } finally {
      sampling.cancel(false);
      sampler.shutdown();
    }
  }

  private void sample() {
    long bodies = sentBytes.get();
    peakBytes.accumulateAndGet(liveHeap() - bodies, Math::max);
  }

  private static long liveHeap() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
