package io.levee.leveldb.key;

import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.topic.TopicMessage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An operation of a prepared branch on a collection or a log topic. Until the branch completes, it
 * locks the store keys that it will write or that its outcome depends on.
 *
 * <pre>
 *   kind u8, place u32, name text, key length u32, key, number u64, group u32, value
 * </pre>
 *
 * @param kind what the commit does
 * @param placeId the collection or the topic
 * @param name the reader or the group; empty for other kinds
 * @param key the key of the item; the store key of a delayed message; empty for other kinds
 * @param number the position of the reader, or the position that is acknowledged; 0 for other kinds
 * @param groupId the id of the group; 0 for other kinds
 * @param value the value of the item; for messages their packs, each preceded by its length u32
 */
public record PromiseRecord(
    Kind kind, int placeId, String name, Bytes key, long number, int groupId, Bytes value) {

  /** Puts an item. */
  public static PromiseRecord put(int collectionId, Bytes key, Bytes value) {
    return new PromiseRecord(Kind.PUT, collectionId, "", key, 0, 0, value);
  }

  /** Deletes an item, or expects it to stay unchanged. */
  public static PromiseRecord item(Kind kind, int collectionId, Bytes key) {
    return new PromiseRecord(kind, collectionId, "", key, 0, 0, Bytes.EMPTY);
  }

  /** Advances a named reader. */
  public static PromiseRecord read(int topicId, String reader, long to) {
    return new PromiseRecord(Kind.READ, topicId, reader, Bytes.EMPTY, to, 0, Bytes.EMPTY);
  }

  /** Acknowledges a delivery of a consumer group. */
  public static PromiseRecord acknowledge(int topicId, String group, int groupId, long position) {
    return new PromiseRecord(
        Kind.ACKNOWLEDGE_DELIVERY, topicId, group, Bytes.EMPTY, position, groupId, Bytes.EMPTY);
  }

  /** Appends messages. */
  public static PromiseRecord append(int topicId, List<PackedMessages> packs) {
    return new PromiseRecord(Kind.APPEND, topicId, "", Bytes.EMPTY, 0, 0, value(packs));
  }

  /** Schedules a delayed message, or cancels one if it exists. */
  public static PromiseRecord delayed(
      Kind kind, int topicId, Due due, Optional<PackedMessages> message) {
    Bytes key = Bytes.wrap(Keys.delayed(topicId, due));
    return new PromiseRecord(kind, topicId, "", key, 0, 0, value(message.stream().toList()));
  }

  private static Bytes value(List<PackedMessages> packs) {
    FieldWriter value = new FieldWriter(1024);
    for (PackedMessages pack : packs) {
      value.sized(Bytes.wrap(pack.unplaced()));
    }
    return Bytes.wrap(value.toArray());
  }

  /** The due time and number of a delayed message. */
  public Due due() {
    return Keys.dueOf(key.toArray());
  }

  /** The messages of an append, packed and ready to get their positions. */
  public List<PackedMessages> packs() {
    List<TopicMessage> messages = messages();
    return messages.isEmpty() ? List.of() : PackedMessages.of(messages);
  }

  /** The messages that are appended, scheduled or cancelled. */
  public List<TopicMessage> messages() {
    List<TopicMessage> messages = new ArrayList<>();
    byte[] packs = value.toArray();
    FieldReader in = new FieldReader(packs, 0, packs.length);
    while (in.remaining() > 0) {
      messages.addAll(PackedMessages.messages(in.sized().toArray()));
    }
    return messages;
  }

  /** The store keys that no other transaction may write until the branch completes. */
  public List<Bytes> heldKeys() {
    return switch (kind) {
      case PUT, DELETE, EXPECT -> List.of(Bytes.wrap(Keys.item(placeId, key)));
      case READ -> List.of(Bytes.wrap(Keys.reader(placeId, name)));
      case ACKNOWLEDGE_DELIVERY -> List.of(Bytes.wrap(Keys.inFlight(placeId, groupId, number)));
      case APPEND -> namesOf(messages());
      case APPEND_LATER, CANCEL_DELAYED -> keysOfDelayed();
      default -> throw new IllegalArgumentException("unknown XA operation kind " + kind);
    };
  }

  private List<Bytes> keysOfDelayed() {
    List<Bytes> keys = new ArrayList<>(List.of(key));
    messages().stream()
        .flatMap(message -> message.identity().stream())
        .forEach(name -> keys.add(Bytes.wrap(Keys.topicIdentity(placeId, name))));
    return keys;
  }

  private List<Bytes> namesOf(List<TopicMessage> messages) {
    Set<Bytes> keys = new LinkedHashSet<>();
    for (TopicMessage message : messages) {
      message
          .producerSequence()
          .ifPresent(s -> keys.add(Bytes.wrap(Keys.topicProducer(placeId, s.producer()))));
      message.identity().ifPresent(n -> keys.add(Bytes.wrap(Keys.topicIdentity(placeId, n))));
      message.deduplicationKey().ifPresent(k -> keys.add(Bytes.wrap(Keys.repetition(placeId, k))));
    }
    return List.copyOf(keys);
  }

  /** The size of its messages, or of its key and value. */
  public long countedBytes() {
    return switch (kind) {
      case APPEND, APPEND_LATER, CANCEL_DELAYED ->
          messages().stream().mapToLong(TopicMessage::size).sum();
      default -> key.size() + (long) value.size();
    };
  }

  /** The stored form under {@code storeKey}. */
  public byte[] toBytes(byte[] storeKey) {
    FieldWriter out = new FieldWriter(48 + key.size() + value.size()).u8(Enums.number(kind));
    out.u32(placeId).text(name).sized(key).u64(number).u32(groupId);
    return out.raw(value).sealed(storeKey);
  }

  /** Reads the stored form. */
  public static PromiseRecord fromBytes(byte[] storeKey, byte[] stored) {
    return Seal.read(storeKey, stored, PromiseRecord::read);
  }

  private static PromiseRecord read(FieldReader in) {
    Kind kind = Enums.operation(in.u8());
    return new PromiseRecord(kind, in.u32(), in.text(), in.sized(), in.u64(), in.u32(), in.rest());
  }
}
