package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Load;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Spread;
import io.levee.store.MessageStore;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicOptions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Checks that operations on a log topic do not slow down with many stored or in-flight messages.
 */
@Command(name = "topics", description = "Measures reads and consumer groups on a large log topic.")
final class TopicLogs extends Scenario {

  private static final int SMALL_BACKLOG = 1_000;
  private static final int WIDE = 10_000;

  @Option(names = "--together", description = "Messages per commit.", defaultValue = "100")
  private int together;

  @Option(names = "--bytes", description = "Message size in bytes.", defaultValue = "200")
  private int bytes;

  @Option(names = "--rounds", description = "Number of rounds.", defaultValue = "5")
  private int rounds;

  @Option(
      names = "--backlog",
      description = "Messages in the large log topic.",
      defaultValue = "10000000")
  private int backlog;

  @Option(
      names = "--operations",
      description = "Timed operations per round.",
      defaultValue = "20000")
  private int operations;

  @Override
  void measure(Workplace workplace) throws Exception {
    try (MessageStore store =
        LevelDbMessageStore.open(workplace.fresh("store"), StoreOptions.DEFAULT)) {
      growth(store);
    }
  }

  private static double seconds(long begin) {
    return (System.nanoTime() - begin) / 1e9;
  }

  private void growth(MessageStore store) {
    Topic few = store.topics().create("few", TopicOptions.KEEP_ALL);
    Topic many = store.topics().create("many", TopicOptions.KEEP_ALL);
    Payload payload = new Payload(bytes);
    Load.append(few, payload, together, 0, SMALL_BACKLOG);
    Load.append(many, payload, together, 0, backlog);
    List<Double> reads = new ArrayList<>();
    List<Double> polls = new ArrayList<>();
    List<Double> widths = new ArrayList<>();
    for (int round = 0; round <= rounds; round++) {
      double read = readMicros(many) / readMicros(few);
      double poll = workMicros(many, 1) / workMicros(few, 1);
      double width = workMicros(many, WIDE) / workMicros(many, 1);
      if (round > 0) {
        reads.add(read);
        polls.add(poll);
        widths.add(width);
      }
    }
    atMost("topic_read_with_backlog", Spread.over(reads).median(), 1.3, "x");
    atMost("topic_poll_and_ack_with_backlog", Spread.over(polls).median(), 1.3, "x");
    atMost("topic_poll_and_ack_with_width", Spread.over(widths).median(), 2, "x");
  }

  /** Times single reads near the end of the topic, because older messages may not be cached. */
  private double readMicros(Topic topic) {
    long first = topic.info().last() - SMALL_BACKLOG;
    long begin = System.nanoTime();
    for (int i = 0; i < operations; i++) {
      topic.read(Seek.after(first + i * 7919L % SMALL_BACKLOG), 1);
    }
    return seconds(begin) * 1e6 / operations;
  }

  /** Times the dispatch and acknowledgement of one message while others are in flight. */
  private double workMicros(Topic topic, int width) {
    ConsumerGroup group =
        topic.createGroup("workers", GroupOptions.withAckDeadlineMillis(3_600_000).holding(width));
    int turns = Math.min(operations, SMALL_BACKLOG / 2);
    if (width > 1) {
      group.poll(width - 1);
    }
    long begin = System.nanoTime();
    for (int i = 0; i < turns; i++) {
      Deliveries deliveries = group.poll(1);
      group.acknowledge(deliveries.messages().stream().map(Delivery::position).toList());
    }
    double micros = seconds(begin) * 1e6 / turns;
    group.drop();
    topic.reader("workers").remove();
    return micros;
  }
}
