package io.levee.leveldb.topic.plan;

import io.levee.engine.EngineException;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.StoreException;
import io.levee.store.topic.TopicMessage;
import java.util.List;
import java.util.Optional;

/** Appends a message that a consumer group has given up on to the group's dead-letter topic. */
final class GroupDeadLetterPlanner {

  private GroupDeadLetterPlanner() {}

  static void on(
      int id, String group, GroupRecord record, long position, int deliveries, Draft draft) {
    String target = record.options().deadLetterTopic().orElseThrow();
    TopicRecord topic = draft.topics().require(id);
    find(id, topic, position, draft)
        .ifPresent(message -> {
          TopicMessage letter = letter(message, topic.name(), group, position, deliveries);
          TopicPlanner.appendLetter(
              draft.topics().require(target),
              PackedMessages.of(List.of(letter)).get(0),
              message.size(),
              draft);
        });
  }

  /**
   * Reads only stored packs, because a message appended in this batch cannot be in flight yet. An
   * unreadable message gets no dead letter: failing here would block the whole group.
   */
  private static Optional<TopicMessage> find(
      int id, TopicRecord topic, long position, Draft draft) {
    TopicMessage[] found = new TopicMessage[1];
    try {
      draft
          .pending()
          .packsOf(id)
          .at(position, topic.last())
          .filter(pack -> pack.first() <= position)
          .ifPresent(pack -> pack.read(position, message -> keep(message.message(), found)));
    } catch (StoreException | EngineException e) {
      if (!CorruptionErrors.isCorruption(e)) {
        throw e;
      }
    }
    return Optional.ofNullable(found[0]);
  }

  private static boolean keep(TopicMessage message, TopicMessage[] found) {
    found[0] = message;
    return false;
  }

  /** Adds headers that record the message's origin. */
  private static TopicMessage letter(
      TopicMessage message, String topic, String group, long position, int deliveries) {
    return message
        .anonymous()
        .withHeader(TopicMessage.DEAD_TOPIC, Bytes.utf8(topic))
        .withHeader(TopicMessage.DEAD_GROUP, Bytes.utf8(group))
        .withHeader(TopicMessage.DEAD_POSITION, Bytes.utf8(Long.toString(position)))
        .withHeader(TopicMessage.DEAD_DELIVERIES, Bytes.utf8(Integer.toString(deliveries)));
  }
}
