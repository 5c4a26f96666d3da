package io.levee.leveldb.key;

import io.levee.store.Bytes;
import io.levee.store.topic.ProducerSequence;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicMessage;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Messages of a topic that were appended together, keyed by the position of the last one, so that a
 * seek for a position lands on the pack that contains it.
 *
 * <pre>
 *   version u8 (1), count u32, appended-at u64, bytes before u64, bytes u64, message*
 *
 *   message = length u32                            of what follows
 *             flags u8
 *             flag 01: identity text
 *             flag 02: key length u32, key
 *             flag 04: header count u32, (name text, value length u32, value)*
 *             flag 08: event-at u64
 *             flag 10: deduplication key length u32, deduplication key
 *             flag 20: producer text, sequence u64
 *             value                                 the rest
 * </pre>
 */
public final class MessagePack {

  static final int VERSION = 1;
  static final int HEADER_BYTES = 29;
  static final int IDENTIFIED = 0x01;
  static final int KEYED = 0x02;
  static final int HEADED = 0x04;
  static final int DATED = 0x08;
  static final int DEDUPLICATED = 0x10;
  static final int SEQUENCED = 0x20;

  private final byte[] key;
  private final byte[] stored;
  private final int count;
  private final long appendedAtMillis;
  private final long bytesBefore;
  private final long bytes;

  private MessagePack(byte[] key, byte[] stored, FieldReader in) {
    Versions.require(in.u8(), VERSION);
    this.key = key;
    this.stored = stored;
    this.count = in.u32();
    this.appendedAtMillis = in.u64();
    this.bytesBefore = in.u64();
    this.bytes = in.u64();
  }

  /** How many messages a stored pack has. */
  static int countOf(byte[] stored) {
    FieldReader in = new FieldReader(stored, 0, stored.length);
    in.u8();
    return in.u32();
  }

  /** Reads the stored form; the messages are read when they are asked for. */
  public static MessagePack fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, in -> new MessagePack(key, stored, in));
  }

  /** The position of the first message. */
  public long first() {
    return last() - count + 1;
  }

  /** The position of the last message. */
  public long last() {
    return Keys.lastOfPack(key);
  }

  /** When they were committed. */
  public long appendedAtMillis() {
    return appendedAtMillis;
  }

  /** The total size of all messages that were ever appended to the topic before this pack. */
  public long bytesBefore() {
    return bytesBefore;
  }

  /** The same total, including this pack. */
  public long bytesThrough() {
    return bytesBefore + bytes;
  }

  /**
   * The total size of all messages that were ever appended before {@code position}, which is in
   * this pack.
   */
  public long bytesBefore(long position) {
    long[] before = {bytesBefore};
    read(
        first(),
        message -> {
          boolean earlier = message.position() < position;
          before[0] += earlier ? message.message().size() : 0;
          return earlier;
        });
    return before[0];
  }

  /** Passes the messages at or after {@code from} to {@code taker}, until it returns false. */
  public void read(long from, Predicate<StoredTopicMessage> taker) {
    Seal.reading(key, stored, in -> readAll(in, from, taker));
  }

  private int readAll(FieldReader in, long from, Predicate<StoredTopicMessage> taker) {
    in.skip(HEADER_BYTES);
    long last = last();
    boolean wanted = true;
    for (long position = first(); position <= last && wanted; position++) {
      int length = in.u32();
      if (position < from) {
        in.skip(length);
      } else {
        wanted =
            taker.test(new StoredTopicMessage(position, appendedAtMillis, message(in, length)));
      }
    }
    return in.remaining();
  }

  private static TopicMessage message(FieldReader in, int length) {
    int end = in.remaining() - length;
    int flags = in.u8();
    Optional<String> identity =
        (flags & IDENTIFIED) != 0 ? Optional.of(in.text()) : Optional.empty();
    Optional<Bytes> about = (flags & KEYED) != 0 ? Optional.of(in.sized()) : Optional.empty();
    Map<String, Bytes> headers = (flags & HEADED) != 0 ? headers(in) : Map.of();
    OptionalLong eventAt = (flags & DATED) != 0 ? OptionalLong.of(in.u64()) : OptionalLong.empty();
    Optional<Bytes> repeats =
        (flags & DEDUPLICATED) != 0 ? Optional.of(in.sized()) : Optional.empty();
    Optional<ProducerSequence> sequence =
        (flags & SEQUENCED) != 0
            ? Optional.of(new ProducerSequence(in.text(), in.u64()))
            : Optional.empty();
    Bytes value = in.bytes(in.remaining() - end);
    return new TopicMessage(value, about, headers, identity, repeats, eventAt, sequence);
  }

  private static Map<String, Bytes> headers(FieldReader in) {
    Map<String, Bytes> headers = new TreeMap<>();
    for (int left = in.u32(); left > 0; left--) {
      headers.put(in.text(), in.sized());
    }
    return headers;
  }

  /** Describes the pack's positions and sizes, for diagnostics. */
  @Override
  public String toString() {
    return "MessagePack[first=%d, last=%d, appendedAtMillis=%d, bytesBefore=%d, bytes=%d]"
        .formatted(first(), last(), appendedAtMillis, bytesBefore, bytes);
  }
}
