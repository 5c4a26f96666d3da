package io.levee.cli.transfer.dump;

import io.levee.store.topic.ProducerSequence;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicPage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A first pass over a log topic, which finds the gaps in its positions and producer sequences. */
final class LogSurvey {

  private static final int PAGE = 1_000;

  /** A producer's consecutive sequences, from the message at {@code position} to {@code last}. */
  private record Run(long position, long last) {}

  private final Topic topic;
  private final Map<String, Run> lastRuns = new HashMap<>();
  private long lastGap;

  LogSurvey(Topic topic) {
    this.topic = topic;
    TopicPage page = topic.read(Seek.after(0), PAGE);
    long previous = page.lapsed();
    for (; !page.messages().isEmpty(); page = topic.read(page.next(), PAGE)) {
      for (StoredTopicMessage stored : page.messages()) {
        noteGap(previous, stored.position() - 1);
        previous = stored.position();
        stored
            .message()
            .producerSequence()
            .ifPresent(sequence -> note(sequence, stored.position()));
      }
    }
    noteGap(previous, topic.info().last());
    lastRuns
        .entrySet()
        .removeIf(
            run -> topic.lastProducerSequence(run.getKey()).orElse(-1) != run.getValue().last());
  }

  private void noteGap(long after, long through) {
    if (through > after) {
      lastGap = through;
    }
  }

  private void note(ProducerSequence sequence, long position) {
    Run run = lastRuns.get(sequence.producer());
    // The store remembers a bounded number of producers, which bounds this map.
    if (run != null || topic.lastProducerSequence(sequence.producer()).isPresent()) {
      boolean follows = run != null && run.last() + 1 == sequence.sequence();
      lastRuns.put(
          sequence.producer(), new Run(follows ? run.position() : position, sequence.sequence()));
    }
  }

  /** The last position that compaction has removed, or 0. */
  long lastGap() {
    return lastGap;
  }

  /** A topic refuses gaps in a producer's sequence, so only its last run can be appended again. */
  Optional<ProducerSequence> sequenceToKeep(StoredTopicMessage stored) {
    return stored
        .message()
        .producerSequence()
        .filter(sequence -> {
          Run run = lastRuns.get(sequence.producer());
          return run != null && stored.position() >= run.position();
        });
  }
}
