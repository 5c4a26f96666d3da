package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.AppendListener;
import io.levee.leveldb.change.LogTopicChange.MessageRepeated;
import io.levee.leveldb.change.LogTopicChange.SequenceAppended;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicProducerRecord.Run;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.ProducerSequence;
import java.util.Optional;

/**
 * Accepts a producer's numbered messages once each and in order. A number that is not above the
 * last one was therefore appended, whatever was rejected in between.
 */
public final class SequencePlanner {

  private SequencePlanner() {}

  /**
   * Returns the messages that are new to the topic, and reports the duplicates to {@code appended}.
   */
  public static Optional<PackedMessages> leaveOutRepeated(
      int id, PackedMessages messages, AppendListener appended, Draft draft) {
    if (messages.firstSequence().isEmpty()) {
      return Optional.of(messages);
    }
    ProducerSequence first = messages.firstSequence().get();
    draft.limits().checkLength("producer name", Bytes.utf8(first.producer()));
    draft.requireFree(Keys.topicProducer(id, first.producer()), "producer " + first.producer());
    Optional<TopicProducerRecord> known = draft.topics().producer(id, first.producer());
    if (known.isEmpty()) {
      return Optional.of(messages);
    }
    requireNext(id, first, known.get().lastSequence(), draft);
    int repeated =
        (int) Math.min(messages.count(), known.get().lastSequence() + 1 - first.sequence());
    for (int i = 0; i < repeated; i++) {
      draft.add(new MessageRepeated(known.get().position(first.sequence() + i), appended));
    }
    return switch (messages.count() - repeated) {
      case 0 -> Optional.empty();
      default -> Optional.of(repeated == 0 ? messages : messages.behind(repeated));
    };
  }

  private static void requireNext(int id, ProducerSequence first, long last, Draft draft) {
    if (first.sequence() > last + 1) {
      throw new StoreException(
          Code.OUT_OF_ORDER_SEQUENCE,
          ("Producer %s sent sequence %d to topic %s, but the next expected sequence is"
                  + " %d. Append the missing messages first.")
              .formatted(
                  first.producer(), first.sequence(), draft.topics().require(id).name(), last + 1));
    }
  }

  /**
   * Records the position of the first message in the draft; the others follow it. Returns the
   * change to their producer's record, if they have a producer.
   */
  static Optional<SequenceAppended> advance(
      int id, PackedMessages messages, long firstPosition, Draft draft) {
    return messages
        .firstSequence()
        .map(first -> {
          TopicProducerRecord record = advanced(id, first, messages, firstPosition, draft);
          draft.topics().advance(id, first.producer(), record);
          return new SequenceAppended(id, first.producer(), record);
        });
  }

  private static TopicProducerRecord advanced(
      int id, ProducerSequence first, PackedMessages messages, long position, Draft draft) {
    long commitNumber = draft.image().head().commitNumber() + 1;
    return draft
        .topics()
        .producer(id, first.producer())
        .map(known -> known.appended(commitNumber, position, messages.count()))
        .orElseGet(() ->
            TopicProducerRecord.begin(
                commitNumber, new Run(first.sequence(), position), messages.count()));
  }
}
