package io.levee.leveldb.topic;

import io.levee.engine.Engine;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.plan.draft.PackSearch;
import io.levee.leveldb.topic.TopicPages.MissingMessages;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.Bytes;
import io.levee.store.topic.StoredTopicMessage;
import java.util.Optional;

/**
 * Finds the newest message with a key. In a compacted topic this is one lookup in the key index,
 * which includes the latest appends. Messages from before compaction was enabled are scanned
 * backwards until the housekeeper has indexed them. May be used on any thread.
 */
final class KeyLookup {

  private static final long FIRST_SPAN = 64;
  private static final long LONGEST_SPAN = 1 << 14;

  private final Engine engine;
  private final View view;
  private final long first;
  private final Bytes key;

  /** Searches the messages at or after {@code first}. */
  KeyLookup(Engine engine, View view, long first, Bytes key) {
    this.engine = engine;
    this.view = view;
    this.first = first;
    this.key = key;
  }

  Optional<StoredTopicMessage> find() {
    Optional<StoredTopicMessage> known = findKnown();
    long unknownUntil = view.record().indexedFrom();
    return known.filter(message -> message.position() >= unknownUntil).isPresent()
        ? known
        : findBefore(unknownUntil).or(() -> known);
  }

  /**
   * Looks the key up in the index. Retries if compaction removes the message between the lookup and
   * the read.
   */
  private Optional<StoredTopicMessage> findKnown() {
    long position = newestKnown();
    Optional<StoredTopicMessage> message = read(position);
    while (message.isEmpty() && position >= first) {
      long now = newestKnown();
      if (now == position) {
        throw new MissingMessages(view.id(), position);
      }
      position = now;
      message = read(position);
    }
    return message;
  }

  /** Returns the newest indexed position of the key, or 0. */
  private long newestKnown() {
    long[] newest = {0};
    engine.scan(
        Keys.topicKeysBefore(view.id(), key, Long.MAX_VALUE),
        (found, nothing) -> {
          newest[0] = Keys.positionOfTopicKey(found);
          return false;
        });
    return newest[0];
  }

  private Optional<StoredTopicMessage> read(long position) {
    StoredTopicMessage[] found = new StoredTopicMessage[1];
    if (position >= first) {
      new PackSearch(engine, view.id())
          .at(position, Long.MAX_VALUE)
          .filter(pack -> pack.first() <= position)
          .ifPresent(pack -> pack.read(position, message -> keep(message, found)));
    }
    return Optional.ofNullable(found[0]);
  }

  private static boolean keep(StoredTopicMessage message, StoredTopicMessage[] found) {
    found[0] = message;
    return false;
  }

  private Optional<StoredTopicMessage> findBefore(long position) {
    long least = Math.max(first, view.record().compacted().through() + 1);
    StoredTopicMessage[] found = new StoredTopicMessage[1];
    long until = position;
    for (long span = FIRST_SPAN; found[0] == null && until > least; span = longer(span)) {
      long from = Math.max(least, until - span);
      findIn(from, until, found);
      until = from;
    }
    return Optional.ofNullable(found[0]);
  }

  private static long longer(long span) {
    return Math.min(2 * span, LONGEST_SPAN);
  }

  private void findIn(long from, long until, StoredTopicMessage[] found) {
    engine.scan(
        Keys.packs(view.id(), from, view.record().last()),
        (packKey, value) -> {
          MessagePack pack = MessagePack.fromBytes(packKey, value);
          pack.read(
              from,
              message -> {
                boolean before = message.position() < until;
                if (before && message.message().key().filter(key::equals).isPresent()) {
                  found[0] = message;
                }
                return before;
              });
          return pack.last() + 1 < until;
        });
  }
}
