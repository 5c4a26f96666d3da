package io.levee.perf;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.perf.peer.BrokerMessages;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Spread;
import io.levee.perf.work.StoredFiles;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.store.TopicMessageStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares many offline durable subscriptions with a single one: publishing time, disk use and
 * heap. It calls the adapter directly, as the broker would.
 */
@Command(
    name = "durable-subscriptions",
    description = "Measures publishing to many offline durable subscriptions.")
final class DurableSubscriptions extends Scenario {

  private static final double PUBLISHES_WITHIN_TIMES = 1.2;
  private static final double DISK_WITHIN_TIMES = 1.1;
  private static final double HEAP_BYTES_EACH = 1024;
  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("prices");

  @Option(
      names = "--subscriptions",
      description = "Number of subscriptions.",
      defaultValue = "1000")
  private int subscriptions;

  @Option(names = "--messages", description = "Messages per round.", defaultValue = "10000")
  private int messages;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(names = "--rounds", description = "Number of rounds.", defaultValue = "7")
  private int rounds;

  /** A topic in a store of its own. */
  private static final class Publisher implements AutoCloseable {
    private final LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    private final TopicMessageStore store;
    private final BrokerMessages sent;

    Publisher(Path directory, Payload payload) throws Exception {
      this.sent = new BrokerMessages(TOPIC, payload);
      adapter.setDirectory(directory.toFile());
      adapter.start();
      store = adapter.createTopicMessageStore(TOPIC);
      store.start();
    }

    void subscribe(int count) throws Exception {
      for (int number = 0; number < count; number++) {
        SubscriptionInfo info = new SubscriptionInfo();
        info.setClientId("client-" + number);
        info.setSubscriptionName("prices-" + number);
        info.setDestination(TOPIC);
        info.setSubscribedDestination(TOPIC);
        store.addSubscription(info, false);
      }
    }

    /**
     * Returns the time in seconds. It does not sync, because the fsync would hide the other costs.
     */
    double publish(int count) throws Exception {
      ConnectionContext context = new ConnectionContext();
      long begin = System.nanoTime();
      for (int i = 0; i < count; i++) {
        store.addMessage(context, sent.next(false));
      }
      return (System.nanoTime() - begin) / 1e9;
    }

    @Override
    public void close() {
      try {
        store.stop();
        adapter.stop();
      } catch (Exception e) {
        throw new IllegalStateException("cannot stop the persistence adapter", e);
      }
    }
  }

  @Override
  void measure(Workplace workplace) throws Exception {
    Payload payload = new Payload(bodyBytes);
    Path ofOne = workplace.fresh("one");
    Path ofMany = workplace.fresh("many");
    double empty; // most of it is the ballast
    try (Publisher one = new Publisher(ofOne, payload);
        Publisher many = new Publisher(ofMany, payload)) {
      empty = StoredFiles.bytes(ofOne);
      one.subscribe(1);
      double before = usedHeapBytes();
      many.subscribe(subscriptions);
      double each = (usedHeapBytes() - before) / subscriptions;
      atMost("subscription_heap", each, HEAP_BYTES_EACH, "bytes each");
      List<Double> ratio = new ArrayList<>();
      one.publish(messages);
      many.publish(messages);
      for (int round = 0; round < rounds; round++) {
        double alone = one.publish(messages);
        ratio.add(many.publish(messages) / alone);
      }
      atMost("publish_many_to_one", Spread.over(ratio).median(), PUBLISHES_WITHIN_TIMES, "times");
    }
    double bodies = (double) bodyBytes * messages * (rounds + 1);
    double disk = StoredFiles.bytes(ofMany) - empty;
    metric("disk_to_bodies", disk / bodies, "times");
    double alone = StoredFiles.bytes(ofOne) - empty;
    atMost("disk_many_to_one", disk / alone, DISK_WITHIN_TIMES, "times");
  }

  /** The heap in use after a garbage collection. */
  private static double usedHeapBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
