package io.levee.perf;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.perf.peer.BrokerMessages;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Spread;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.MessageStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the start of a broker that has many non-empty queues. */
@Command(name = "many-queues", description = "Measures broker startup with many queues.")
final class ManyQueues extends Scenario {

  private static final double STARTS_WITHIN_SECONDS = 20;

  @Option(names = "--queues", description = "Number of queues.", defaultValue = "50000")
  private int queues;

  @Option(names = "--messages", description = "Messages per queue.", defaultValue = "10")
  private int messages;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(names = "--rounds", description = "Number of broker starts.", defaultValue = "3")
  private int rounds;

  @Override
  void measure(Workplace workplace) throws Exception {
    Path directory = workplace.fresh("broker");
    long begin = System.nanoTime();
    fill(directory);
    metric("queues_filled_in", (System.nanoTime() - begin) / 1e9, "s");
    List<Double> starts = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      starts.add(start(directory));
    }
    metric("queues_start_median", Spread.over(starts).median(), "s");
    atMost("queues_start_max", Spread.over(starts).max(), STARTS_WITHIN_SECONDS, "s");
  }

  private static LeveePersistenceAdapter adapter(Path directory) {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.resolve("data").toFile());
    return adapter;
  }

  private void fill(Path directory) throws Exception {
    LeveePersistenceAdapter adapter = adapter(directory);
    adapter.start();
    Payload payload = new Payload(bodyBytes);
    ConnectionContext context = new ConnectionContext();
    for (int number = 0; number < queues; number++) {
      ActiveMQQueue queue = new ActiveMQQueue("orders." + number);
      MessageStore store = adapter.createQueueMessageStore(queue);
      BrokerMessages sent = new BrokerMessages(queue, payload);
      for (int i = 0; i < messages; i++) {
        store.addMessage(context, sent.next(false));
      }
    }
    adapter.stop();
  }

  /** Returns the seconds until the broker could accept clients. */
  private double start(Path directory) throws Exception {
    BrokerService broker = new BrokerService();
    broker.setBrokerName("queues");
    broker.setDataDirectoryFile(directory.toFile());
    broker.setPersistenceAdapter(adapter(directory));
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    long begin = System.nanoTime();
    broker.start();
    broker.waitUntilStarted();
    final double seconds = (System.nanoTime() - begin) / 1e9;
    requireAll(broker);
    broker.stop();
    return seconds;
  }

  private void requireAll(BrokerService broker) throws Exception {
    long waiting =
        broker.getBroker().getDestinationMap().values().stream()
            .mapToLong(queue -> queue.getDestinationStatistics().getMessages().getCount())
            .sum();
    if (waiting != (long) queues * messages) {
      throw new IllegalStateException(
          "the queues hold %d messages, expected %d".formatted(waiting, (long) queues * messages));
    }
  }
}
