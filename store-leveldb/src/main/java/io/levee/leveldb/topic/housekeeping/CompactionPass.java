package io.levee.leveldb.topic.housekeeping;

import io.levee.engine.Engine;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.topic.RetainedMessageCounter;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.Bytes;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.StoredTopicMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One step of compaction by key. Reads the next messages that are old enough, and removes the
 * previous message of each key. The surviving messages of a pack are rewritten as one pack each, so
 * that a later step can remove them singly.
 */
final class CompactionPass {

  private static final int MAX_MESSAGES = 1_000;
  private static final int MAX_BYTES = 512 << 10;

  private final Engine engine;
  private final View view;
  private final TopicRecord topic;
  private final Compaction compaction;
  private final long nowMillis;
  private final CompactionRemovals gone;
  private final List<MessagePack> packs = new ArrayList<>();
  private final Map<Bytes, Passed> newest = new HashMap<>();
  private final Map<Long, byte[]> kept = new TreeMap<>();
  private long through;
  private long count;
  private long bytes;

  /** A message, and the last position of its pack. */
  private record Passed(StoredTopicMessage message, long last) {}

  CompactionPass(Engine engine, View view, long nowMillis) {
    this.engine = engine;
    this.view = view;
    this.topic = view.record();
    this.compaction = topic.options().compaction().orElseThrow();
    this.nowMillis = nowMillis;
    this.gone = new CompactionRemovals(view.id(), topic, nowMillis);
    this.through = topic.compacted().through();
  }

  /** Returns the step as an intent, or empty if there is nothing to do. */
  Optional<Intent> next() {
    long from = Math.max(topic.first(), through + 1);
    if (from <= topic.last()) {
      engine.scan(Keys.packs(view.id(), from, topic.last()), this::take);
    }
    packs.forEach(this::pass);
    packs.forEach(this::keepRest);
    newest.values().forEach(this::markTombstone);
    long oldest = new RetainedMessageCounter(engine, view).next(topic.oldest(), gone::has);
    return through == topic.compacted().through() && oldest == topic.oldest()
        ? Optional.empty()
        : Optional.of(
            new Intent.CompactTopic(
                view.id(), through, oldest, gone.sizes(), gone.packs(), kept, gone.later()));
  }

  /** Skips a damaged pack, which is left for a repair. */
  private boolean take(byte[] key, byte[] value) {
    if (Seal.isIntact(key, value)) {
      MessagePack pack = MessagePack.fromBytes(key, value);
      if (isTooYoung(pack)) {
        return false;
      }
      packs.add(pack);
      count += pack.last() - pack.first() + 1;
    }
    through = Keys.lastOfPack(key);
    bytes += value.length;
    return count < MAX_MESSAGES && bytes < MAX_BYTES;
  }

  /** Without a minimum lag no pack is too young, even if the clock has gone back. */
  private boolean isTooYoung(MessagePack pack) {
    long lagMillis = compaction.minLagMillis();
    return lagMillis > 0 && nowMillis - pack.appendedAtMillis() < lagMillis;
  }

  private void pass(MessagePack pack) {
    pack.read(
        pack.first(),
        message -> {
          if (message.position() < topic.first()) {
            gone.remove(message, pack.last());
          } else {
            message.message().key().ifPresent(key -> replace(key, message, pack.last()));
          }
          return true;
        });
  }

  private void replace(Bytes key, StoredTopicMessage message, long last) {
    Passed before = newest.put(key, new Passed(message, last));
    if (before != null) {
      gone.remove(before.message(), before.last());
    } else {
      findBefore(key, message.position()).ifPresent(old -> gone.remove(old, old.position()));
    }
  }

  /** Finds the previous message with this key. The compacted range has at most one. */
  private Optional<StoredTopicMessage> findBefore(Bytes key, long position) {
    long[] found = {0};
    engine.scan(
        Keys.topicKeysBefore(view.id(), key, position),
        (topicKey, nothing) -> {
          found[0] = Keys.positionOfTopicKey(topicKey);
          return false;
        });
    boolean held = found[0] >= topic.first() && found[0] <= topic.compacted().through();
    return held ? readAlone(engine, view.id(), found[0]) : Optional.empty();
  }

  /** Reads a message of the compacted range. Returns empty if it was removed or is damaged. */
  static Optional<StoredTopicMessage> readAlone(Engine engine, int topicId, long position) {
    byte[] key = Keys.pack(topicId, position);
    StoredTopicMessage[] found = new StoredTopicMessage[1];
    engine
        .get(key)
        .filter(stored -> Seal.isIntact(key, stored))
        .ifPresent(stored ->
            MessagePack.fromBytes(key, stored)
                .read(
                    position,
                    message -> {
                      found[0] = message;
                      return false;
                    }));
    return Optional.ofNullable(found[0]);
  }

  private void keepRest(MessagePack pack) {
    if (pack.first() == pack.last()) {
      return;
    }
    gone.erasePack(pack.last());
    long[] before = {pack.bytesBefore()};
    pack.read(
        pack.first(),
        message -> {
          if (!gone.has(message.position())) {
            kept.put(message.position(), alone(message, before[0]));
          }
          before[0] += message.message().size();
          return true;
        });
  }

  private byte[] alone(StoredTopicMessage message, long bytesBefore) {
    return PackedMessages.of(List.of(message.message()))
        .get(0)
        .toBytes(Keys.pack(view.id(), message.position()), message.appendedAtMillis(), bytesBefore);
  }

  private void markTombstone(Passed passed) {
    if (passed.message().message().isTombstone()) {
      gone.removeTombstoneLater(passed.message().position(), compaction.tombstoneMillis());
    }
  }
}
