package io.levee.perf.work;

import io.levee.perf.result.Setting;
import io.levee.store.CommitDurability;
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

/**
 * One thread appends {@code messages} to a log topic, at the reported rate, then reopens the store
 * and replays them. Unlike {@link Logs}, it syncs each commit.
 */
final class EmbeddedTopics extends EmbeddedWork {
  private static final int BATCH = 100;
  private static final int PAGE = 1_000;

  private final int messages;

  EmbeddedTopics(String peer, Path directory, Setting setting) {
    super(peer, directory, setting);
    messages = setting.get("messages");
  }

  @Override
  public Done turn(double seconds) throws Exception {
    Done appended = Done.of(messages, secondsToAppend(), (long) messages * bodyBytes);
    return appended.with("replayed_per_second", messages / secondsToReplay());
  }

  private double secondsToAppend() {
    try (QueueStore store = open()) {
      Topic topic = topic(store);
      long begin = System.nanoTime();
      for (long first = 0; first < messages; first += BATCH) {
        List<TopicMessage> batch =
            LongStream.range(first, Math.min(first + BATCH, messages))
                .mapToObj(number -> TopicMessage.of(bodies.body(number)))
                .toList();
        topic.append(batch, CommitDurability.SYNC);
      }
      return secondsSince(begin);
    }
  }

  private double secondsToReplay() throws IOException, InterruptedException {
    try (QueueStore store = open()) {
      Topic topic = topic(store);
      settle(messages);
      long begin = System.nanoTime();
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
      if (read != messages) {
        throw new IllegalStateException("Replayed " + read + " messages, expected " + messages);
      }
      return secondsSince(begin);
    }
  }

  private static Topic topic(QueueStore store) {
    return store.store().topics().createIfAbsent("events", TopicOptions.KEEP_ALL);
  }
}
