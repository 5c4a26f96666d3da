package io.levee.leveldb.topic.plan;

import io.levee.engine.EngineException;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.change.LogTopicChange.TopicChanged;
import io.levee.leveldb.key.Beginning;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.PendingView;
import io.levee.store.StoreException;
import io.levee.store.topic.TopicOptions;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Applies the size limits of log topics once per batch, so that readers never see a topic above its
 * limit, however many callers append at once.
 */
public final class TopicTrimmer {

  private final int id;
  private final TopicRecord topic;
  private final long minFirst;
  private final long minBytesBefore;

  private TopicTrimmer(int id, TopicRecord topic) {
    this.id = id;
    this.topic = topic;
    TopicOptions options = topic.options();
    this.minFirst = options.retainMessages() > 0 ? topic.last() + 1 - options.retainMessages() : 0;
    this.minBytesBefore = options.retainBytes() > 0 ? topic.bytesEver() - options.retainBytes() : 0;
  }

  /** Trims every topic that the pending batch changes. */
  public static void run(Image image, PendingView pending) {
    for (int id : image.topics().changed()) {
      image
          .topics()
          .find(id)
          .filter(topic -> !topic.removed() && topic.exceedsLimits())
          .flatMap(topic -> new TopicTrimmer(id, topic).change(image, pending))
          .ifPresent(change -> change.applyTo(image));
    }
  }

  /** Returns empty if the messages are unreadable. They stay until the damage is repaired. */
  private Optional<TopicChanged> change(Image image, PendingView pending) {
    try {
      Optional<Beginning> found =
          topic.isCompacted()
              ? Optional.of(CompactedTopicTrimmer.trim(id, topic, image, pending))
              : find(image.topics().unwrittenPacks(id), pending).map(this::beginning);
      return found.map(beginning -> new TopicChanged(id, topic.from(beginning)));
    } catch (StoreException | EngineException e) {
      if (CorruptionErrors.isCorruption(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns the pack in which, or after which, the topic now begins. */
  private Optional<MessagePack> find(Set<Long> unwritten, PendingView pending) {
    List<MessagePack> coming = unwritten.stream().map(last -> pack(last, pending)).toList();
    long written = coming.isEmpty() ? topic.last() : coming.get(0).first() - 1;
    return pending
        .packsOf(id)
        .first(topic.first(), written, this::reaches)
        .or(() -> coming.stream().filter(this::reaches).findFirst());
  }

  private MessagePack pack(long last, PendingView pending) {
    byte[] key = Keys.pack(id, last);
    return MessagePack.fromBytes(key, pending.get(key).orElseThrow());
  }

  private boolean reaches(MessagePack pack) {
    return pack.last() >= minFirst && pack.bytesThrough() >= minBytesBefore;
  }

  private Beginning beginning(MessagePack pack) {
    long[] reached = {pack.first(), pack.bytesBefore()};
    pack.read(
        pack.first(),
        message -> {
          boolean kept = message.position() >= minFirst && reached[1] >= minBytesBefore;
          if (!kept) {
            reached[0] = message.position() + 1;
            reached[1] += message.message().size();
          }
          return !kept;
        });
    return Beginning.dense(reached[0], reached[1]);
  }
}
