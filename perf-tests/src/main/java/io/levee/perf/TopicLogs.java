package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Payload;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.topic.Appended;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Topics that keep their messages: whether working on them costs more when much is stored, or much
 * in flight.
 */
@Command(name = "topics", description = "Measures reads and consumer groups on a large log topic.")
final class TopicLogs extends Scenario {

  private static final int WAITING_COMMITS = 64;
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
  void measure(Workplace workplace, Report report) throws Exception {
    try (MessageStore store =
        LevelDbMessageStore.open(workplace.fresh("store"), StoreOptions.DEFAULT)) {
      growth(store, report);
    }
  }

  private static double seconds(long begin) {
    return (System.nanoTime() - begin) / 1e9;
  }

  private void append(Topic topic, int inCommit, int count) {
    TopicMessage message = TopicMessage.of(Bytes.wrap(new Payload(bytes).body(1)));
    List<TopicMessage> commit = Collections.nCopies(inCommit, message);
    Queue<CompletableFuture<Appended>> waiting = new ArrayDeque<>();
    for (int left = count; left > 0; left -= inCommit) {
      waiting.add(topic.appendAsync(commit, CommitDurability.BUFFERED));
      if (waiting.size() > WAITING_COMMITS) {
        waiting.remove().join();
      }
    }
    waiting.forEach(CompletableFuture::join);
  }

  private void growth(MessageStore store, Report report) {
    Topic few = store.topics().create("few", TopicOptions.KEEP_ALL);
    Topic many = store.topics().create("many", TopicOptions.KEEP_ALL);
    append(few, together, SMALL_BACKLOG);
    append(many, together, backlog);
    Samples reads = new Samples();
    Samples polls = new Samples();
    Samples widths = new Samples();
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
    report.atMost("topic_read_with_backlog", reads.median(), 1.3, "x");
    report.atMost("topic_poll_and_ack_with_backlog", polls.median(), 1.3, "x");
    report.atMost("topic_poll_and_ack_with_width", widths.median(), 2, "x");
  }

  /**
   * One message from places near the end: what lies further back may have to come from the disk.
   */
  private double readMicros(Topic topic) {
    long first = topic.info().last() - SMALL_BACKLOG;
    long begin = System.nanoTime();
    for (int i = 0; i < operations; i++) {
      topic.read(Seek.after(first + i * 7919L % SMALL_BACKLOG), 1);
    }
    return seconds(begin) * 1e6 / operations;
  }

  /** One message at a time is handed out and settled, with so many more in flight. */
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
