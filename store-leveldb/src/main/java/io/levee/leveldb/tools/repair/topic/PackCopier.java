package io.levee.leveldb.tools.repair.topic;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.Compacted;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.RemovalRecord;
import io.levee.leveldb.key.RepetitionRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Copies the messages of one log topic, and derives their indexes and the topic's record. */
public final class PackCopier {

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final TargetWriter target;
  private final PackLayout layout;
  private final TopicProducers producers;
  private final TopicRecord old;
  private final int id;

  /** If not, compaction starts over: it finds replaced messages that came back, and tombstones. */
  private final boolean keepsCompaction;

  private boolean deriveRepetitions;
  private boolean identitiesIndexed;
  private long previous;
  private long eraseFrom;
  private long bytesThrough;
  private long oldest;
  private long heldBytes;
  private long lastAppendedAtMillis;
  private long copied;
  private long droppedIdentities;

  PackCopier(Rebuild rebuild, PackLayout layout, TopicProducers producers) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.target = rebuild.target();
    this.layout = layout;
    this.producers = producers;
    this.old = layout.old;
    this.id = layout.id;
    this.eraseFrom = old.eraseFrom();
    this.keepsCompaction =
        layout.isIntact() && isWhole(KeyFamily.REMOVAL, RemovalRecord::fromBytes);
  }

  private <T> boolean isWhole(KeyFamily family, BiFunction<byte[], byte[], T> decoder) {
    KeyRange keys = KeyShapes.ownedBy(family, id);
    return !source.isUncertain(keys)
        && source.scan(keys, decoder, (key, record, stored) -> {}) == 0;
  }

  /** Returns the topic's new record. */
  TopicRecord copy(String name) {
    copyDeduplication();
    source.scan(
        layout.packs(),
        MessagePack::fromBytes,
        (key, pack, stored) -> {
          if (layout.accepts(key, pack)) {
            copy(key, pack, stored);
          }
        });
    if (droppedIdentities > 0) {
      layout.losses.note("%d messages lost their identity to a later one.", droppedIdentities);
    }
    long last = layout.last();
    long bytesEver = previous == last ? bytesThrough : Math.max(bytesThrough, old.bytesEver());
    return new TopicRecord(
        false,
        name,
        old.createdAtMillis(),
        old.options(),
        layout.first(),
        last,
        bytesEver - heldBytes,
        bytesEver,
        eraseFrom,
        Math.max(lastAppendedAtMillis, old.lastAppendedAtMillis()),
        compacted());
  }

  private Compacted compacted() {
    if (keepsCompaction) {
      return old.compacted();
    }
    if (!old.isCompacted() && layout.sparseThrough() == 0) {
      return Compacted.NEVER;
    }
    long gone = layout.last() - layout.losses.saved();
    return new Compacted(
        0,
        old.options().compaction().isPresent() ? 1 : layout.last() + 1,
        oldest == 0 ? layout.last() + 1 : oldest,
        gone,
        Math.min(gone, old.compacted().removed()),
        layout.sparseThrough());
  }

  /** The key of a lost message is dropped, so that the producer can send it again. */
  private void copyDeduplication() {
    deriveRepetitions =
        !keepsCompaction || !isWhole(KeyFamily.REPETITION, RepetitionRecord::fromBytes);
    if (!deriveRepetitions) {
      source.scan(
          KeyShapes.ownedBy(KeyFamily.REPETITION, id),
          RepetitionRecord::fromBytes,
          (key, record, stored) -> copyRepetition(key, record));
    }
    if (old.isCompacted()) {
      source.scan(
          KeyShapes.ownedBy(KeyFamily.REMOVAL, id), RemovalRecord::fromBytes, this::copyRemoval);
    }
  }

  private void copyRepetition(byte[] key, RepetitionRecord record) {
    if (record.position() <= layout.last()) {
      target.put(key, record::toBytes);
    }
  }

  private void copyRemoval(byte[] key, RemovalRecord removal, byte[] stored) {
    boolean tombstone = removal.deduplicationKey().isEmpty();
    if (keepsCompaction || !tombstone) {
      target.put(key, stored);
    }
    if (deriveRepetitions && !tombstone) {
      byte[] repetition = Keys.repetition(id, removal.deduplicationKey());
      source
          .find(repetition, RepetitionRecord::fromBytes)
          .filter(record -> record.position() == Keys.positionOfRemoval(key))
          .ifPresent(record -> copyRepetition(repetition, record));
    }
  }

  private void copy(byte[] key, MessagePack pack, byte[] stored) {
    long from = Math.max(pack.first(), previous + 1);
    boolean follows = previous > 0 && from == previous + 1;
    long bytesBefore = follows ? bytesThrough : Math.max(bytesThrough, pack.bytesBefore());
    long droppedBefore = droppedIdentities;
    List<TopicMessage> messages = new ArrayList<>();
    pack.read(from, message -> messages.add(index(message)));

    boolean split = from <= layout.sparseThrough() && pack.last() >= layout.first();
    boolean unchanged =
        from == pack.first()
            && bytesBefore == pack.bytesBefore()
            && droppedIdentities == droppedBefore
            && (!split || messages.size() == 1);
    if (unchanged) {
      target.put(key, stored);
      bytesThrough = pack.bytesThrough();
    } else {
      bytesThrough = bytesBefore;
      long position = from - 1;
      for (PackedMessages part : repack(messages, split)) {
        position += part.count();
        eraseFrom = Math.min(eraseFrom, position); // a split pack may begin before the watermark
        byte[] partKey = Keys.pack(id, position);
        target.put(partKey, part.toBytes(partKey, pack.appendedAtMillis(), bytesThrough));
        bytesThrough += part.bytes();
      }
    }
    previous = pack.last();
    lastAppendedAtMillis = Math.max(lastAppendedAtMillis, pack.appendedAtMillis());
    rebuild.progress().progress("Copying a log topic", copied, layout.losses.saved());
  }

  private static List<PackedMessages> repack(List<TopicMessage> messages, boolean split) {
    return split
        ? messages.stream().map(message -> PackedMessages.of(List.of(message)).get(0)).toList()
        : PackedMessages.of(messages);
  }

  /** Writes the index entries of a message, and returns it as it is to be stored. */
  private TopicMessage index(StoredTopicMessage stored) {
    TopicMessage message = stored.message();
    long position = stored.position();
    boolean byKey =
        old.options().compaction().isPresent()
            || (keepsCompaction && position <= old.compacted().through());
    if (byKey && message.key().isPresent()) {
      target.mark(Keys.topicKey(id, message.key().get(), position));
    }
    if (deriveRepetitions
        && old.options().deduplicateMillis() > 0
        && message.deduplicationKey().isPresent()) {
      target.put(
          Keys.repetition(id, message.deduplicationKey().get()),
          new RepetitionRecord(position, stored.appendedAtMillis())::toBytes);
    }
    message.producerSequence().ifPresent(sequence -> producers.advance(sequence, position));
    if (position < layout.first()) {
      return message; // only waits to be erased
    }
    copied++;
    heldBytes += message.size();
    oldest = oldest == 0 ? position : oldest;
    if (message.identity().isEmpty() || ownsIdentity(message.identity().get(), position)) {
      return message;
    }
    droppedIdentities++;
    return withoutIdentity(message);
  }

  /** A message that came back may have the identity of a later one. */
  private boolean ownsIdentity(String identity, long position) {
    byte[] key = Keys.topicIdentity(id, identity);
    if (layout.isIntact()) {
      target.put(key, new PositionRecord(position)::toBytes);
      return true;
    }
    if (!identitiesIndexed) {
      indexIdentitiesFrom(position);
    }
    return target.find(key, PositionRecord::fromBytes).orElseThrow().position() == position;
  }

  private void indexIdentitiesFrom(long position) {
    long[] next = {position};
    source.scan(
        Keys.packs(id, previous + 1, Long.MAX_VALUE),
        MessagePack::fromBytes,
        (key, pack, stored) -> {
          if (layout.accepts(key, pack)) {
            pack.read(next[0], this::indexIdentity);
            next[0] = pack.last() + 1;
          }
        });
    target.flush();
    identitiesIndexed = true;
  }

  private boolean indexIdentity(StoredTopicMessage stored) {
    PositionRecord record = new PositionRecord(stored.position());
    stored
        .message()
        .identity()
        .ifPresent(identity -> target.put(Keys.topicIdentity(id, identity), record::toBytes));
    return true;
  }

  public static TopicMessage withoutIdentity(TopicMessage message) {
    return new TopicMessage(
        message.value(),
        message.key(),
        message.headers(),
        Optional.empty(),
        message.deduplicationKey(),
        message.eventAtMillis(),
        message.producerSequence());
  }
}
