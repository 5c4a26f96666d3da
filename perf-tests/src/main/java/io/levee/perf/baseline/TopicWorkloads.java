package io.levee.perf.baseline;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;

/** Workloads of one thread on a log topic. Both return messages per second. */
final class TopicWorkloads {

  private static final String TOPIC = "events";
  private static final int BATCH = 100;
  private static final int PAGE = 1_000;

  private TopicWorkloads() {}

  static double append(Path directory, Bodies bodies, long messages) {
    try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
      Topic topic = store.topics().createIfAbsent(TOPIC, TopicOptions.KEEP_ALL);
      long start = System.nanoTime();
      for (long first = 0; first < messages; first += BATCH) {
        List<TopicMessage> batch =
            LongStream.range(first, Math.min(first + BATCH, messages))
                .mapToObj(number -> TopicMessage.of(bodies.body(number)))
                .toList();
        topic.append(batch, CommitDurability.SYNC);
      }
      return Clients.rate(messages, start);
    }
  }

  static double replay(Path directory, Bodies bodies, long expected)
      throws IOException, InterruptedException {
    try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
      Topic topic = store.topics().createIfAbsent(TOPIC, TopicOptions.KEEP_ALL);
      ProcessActivity.settle();
      long start = System.nanoTime();
      long read = 0;
      TopicPage page = topic.read(Seek.beginning(), PAGE);
      while (!page.messages().isEmpty()) {
        for (StoredTopicMessage each : page.messages()) {
          if (!each.message().value().equals(bodies.body(read++))) {
            throw new IllegalStateException(
                "The message at " + each.position() + " differs from what was appended");
          }
        }
        page = topic.read(page.next(), PAGE);
      }
      if (read != expected) {
        throw new IllegalStateException("Replayed " + read + " messages, expected " + expected);
      }
      return Clients.rate(read, start);
    }
  }
}
