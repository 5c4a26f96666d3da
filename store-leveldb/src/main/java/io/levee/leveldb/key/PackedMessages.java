package io.levee.leveldb.key;

import io.levee.store.Bytes;
import io.levee.store.topic.ProducerSequence;
import io.levee.store.topic.TopicMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Messages to append to a log topic, encoded by the appending thread. The writer adds only the
 * position, the time and the running size. {@link MessagePack} reads the result and documents the
 * format.
 */
public final class PackedMessages {

  /** With larger packs, the cost of reading a single message outweighs the savings. */
  private static final int MAX_BYTES = 64 << 10;

  /**
   * A message that has an identity.
   *
   * @param ordinal its index in the pack, from 0
   * @param name its identity
   */
  public record Identified(int ordinal, String name) {}

  /**
   * A message that has a key.
   *
   * @param ordinal its index in the pack, from 0
   * @param key its key
   */
  public record Keyed(int ordinal, Bytes key) {}

  private final FieldWriter encoded;
  private final List<Identified> identities = new ArrayList<>();
  private final List<Keyed> keys = new ArrayList<>(0);
  private Optional<Bytes> deduplicationKey = Optional.empty();
  private Optional<ProducerSequence> firstSequence = Optional.empty();
  private Optional<ProducerSequence> lastSequence = Optional.empty();
  private int count;
  private long bytes;
  private int largest;

  private PackedMessages(int expectedBytes) {
    this.encoded = new FieldWriter(expectedBytes);
  }

  /**
   * Splits messages into packs, in order. A message with a deduplication key gets its own pack,
   * which is omitted if it is a duplicate. Messages with consecutive producer sequences share a
   * pack, because only a prefix of them can be duplicates.
   */
  public static List<PackedMessages> of(List<TopicMessage> messages) {
    List<PackedMessages> packs = new ArrayList<>();
    int expectedBytes = (int) Math.min(MAX_BYTES, messages.size() * (messages.get(0).size() + 32L));
    PackedMessages pack = new PackedMessages(expectedBytes);
    packs.add(pack);
    for (TopicMessage message : messages) {
      boolean full = pack.encoded.size() + message.size() > MAX_BYTES;
      if (pack.count > 0 && (full || !pack.isFollowedBy(message))) {
        pack = new PackedMessages(expectedBytes);
        packs.add(pack);
      }
      pack.add(message);
    }
    return packs;
  }

  private boolean isFollowedBy(TopicMessage message) {
    Optional<ProducerSequence> next = message.producerSequence();
    boolean inSequence =
        lastSequence.isPresent()
            ? next.isPresent() && next.get().follows(lastSequence.get())
            : next.isEmpty();
    return inSequence && deduplicationKey.isEmpty() && message.deduplicationKey().isEmpty();
  }

  private void add(TopicMessage message) {
    message.identity().ifPresent(name -> identities.add(new Identified(count, name)));
    message.key().ifPresent(key -> keys.add(new Keyed(count, key)));
    deduplicationKey = message.deduplicationKey();
    lastSequence = message.producerSequence();
    firstSequence = count == 0 ? lastSequence : firstSequence;
    int begin = encoded.size();
    encoded.u32(0).u8(flags(message));
    message.identity().ifPresent(encoded::text);
    message.key().ifPresent(encoded::sized);
    if (!message.headers().isEmpty()) {
      encoded.u32(message.headers().size());
      for (Map.Entry<String, Bytes> header : message.headers().entrySet()) {
        encoded.text(header.getKey()).sized(header.getValue());
      }
    }
    message.eventAtMillis().ifPresent(encoded::u64);
    message.deduplicationKey().ifPresent(encoded::sized);
    message.producerSequence().ifPresent(s -> encoded.text(s.producer()).u64(s.sequence()));
    encoded.raw(message.value());
    encoded.u32At(begin, encoded.size() - begin - Integer.BYTES);
    int size = message.size();
    count++;
    bytes += size;
    largest = Math.max(largest, size);
  }

  private static int flags(TopicMessage message) {
    return (message.identity().isPresent() ? MessagePack.IDENTIFIED : 0)
        | (message.key().isPresent() ? MessagePack.KEYED : 0)
        | (message.headers().isEmpty() ? 0 : MessagePack.HEADED)
        | (message.eventAtMillis().isPresent() ? MessagePack.DATED : 0)
        | (message.deduplicationKey().isPresent() ? MessagePack.DEDUPLICATED : 0)
        | (message.producerSequence().isPresent() ? MessagePack.SEQUENCED : 0);
  }

  /** How many messages. */
  public int count() {
    return count;
  }

  /** Their sizes, summed. */
  public long bytes() {
    return bytes;
  }

  /** The size of the largest one. */
  public int largest() {
    return largest;
  }

  /** The messages that have an identity. */
  public List<Identified> identities() {
    return identities;
  }

  /** The messages that have a key. */
  public List<Keyed> keys() {
    return keys;
  }

  /** The deduplication key of the pack's only message, if it has one. */
  public Optional<Bytes> deduplicationKey() {
    return deduplicationKey;
  }

  /** The producer sequence of the first message. The others follow consecutively. */
  public Optional<ProducerSequence> firstSequence() {
    return firstSequence;
  }

  /**
   * Returns the pack without its first {@code skipped} messages. This is rare, so it simply decodes
   * and repacks them.
   */
  public PackedMessages behind(int skipped) {
    return of(messages(unplaced()).subList(skipped, count)).get(0);
  }

  /**
   * The stored form of messages that have no positions yet, sealed as if they were the first of a
   * topic.
   */
  byte[] unplaced() {
    return toBytes(Keys.pack(0, count), 0, 0);
  }

  /** Decodes the result of {@link #unplaced}. */
  static List<TopicMessage> messages(byte[] unplaced) {
    List<TopicMessage> messages = new ArrayList<>();
    MessagePack.fromBytes(Keys.pack(0, MessagePack.countOf(unplaced)), unplaced)
        .read(1, message -> messages.add(message.message()));
    return messages;
  }

  /** About how many bytes the pack takes on disk. */
  public long storedBytes() {
    return 64L + encoded.size();
  }

  /**
   * The stored form under {@code key}.
   *
   * @param appendedAtMillis when they were committed
   * @param bytesBefore the sizes of all messages that the topic ever had before them, summed
   */
  public byte[] toBytes(byte[] key, long appendedAtMillis, long bytesBefore) {
    FieldWriter out = new FieldWriter(MessagePack.HEADER_BYTES + encoded.size() + 4);
    out.u8(MessagePack.VERSION).u32(count).u64(appendedAtMillis).u64(bytesBefore).u64(bytes);
    return out.raw(encoded).sealed(key);
  }
}
