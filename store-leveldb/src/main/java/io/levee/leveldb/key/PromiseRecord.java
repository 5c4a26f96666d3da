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
 * What a prepared branch will do in a collection, or in a topic that keeps its messages. Until then
 * it holds the keys of the store that it will write, or has decided from.
 *
 * <pre>
 *   kind u8, place u32, name text, key length u32, key, number u64, group u32, value
 * </pre>
 *
 * @param kind what the commit does
 * @param placeId the collection or the topic
 * @param name the reader or the group; empty for other kinds
 * @param key the key of the item; of a delayed message the key of the store; empty for other kinds
 * @param number the place of the reader, or the position that is acknowledged; 0 for other kinds
 * @param groupId the number of the group; 0 for other kinds
 * @param value the value of the item; of messages their packs, each behind its length u32
 */
public record PromiseRecord(
    Kind kind, int placeId, String name, Bytes key, long number, int groupId, Bytes value) {

  /** An item gets a value. */
  public static PromiseRecord put(int collectionId, Bytes key, Bytes value) {
    return new PromiseRecord(Kind.PUT, collectionId, "", key, 0, 0, value);
  }

  /** An item is deleted, or stays as it is. */
  public static PromiseRecord item(Kind kind, int collectionId, Bytes key) {
    return new PromiseRecord(kind, collectionId, "", key, 0, 0, Bytes.EMPTY);
  }

  /** A reader moves on. */
  public static PromiseRecord read(int topicId, String reader, long to) {
    return new PromiseRecord(Kind.READ, topicId, reader, Bytes.EMPTY, to, 0, Bytes.EMPTY);
  }

  /** A message that was handed out is settled. */
  public static PromiseRecord acknowledge(int topicId, String group, int groupId, long position) {
    return new PromiseRecord(
        Kind.ACKNOWLEDGE_DELIVERY, topicId, group, Bytes.EMPTY, position, groupId, Bytes.EMPTY);
  }

  /** Messages are appended. */
  public static PromiseRecord append(int topicId, List<PackedMessages> packs) {
    return new PromiseRecord(Kind.APPEND, topicId, "", Bytes.EMPTY, 0, 0, value(packs));
  }

  /** A message is appended later, or one that was to be is taken back, if it is there. */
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

  /** The place of a delayed message. */
  public Due due() {
    return Keys.dueOf(key.toArray());
  }

  /** The messages of an append, to be given their places. */
  public List<PackedMessages> packs() {
    List<TopicMessage> messages = messages();
    return messages.isEmpty() ? List.of() : PackedMessages.of(messages);
  }

  /** The messages that are appended, now or later, or taken back. */
  public List<TopicMessage> messages() {
    List<TopicMessage> messages = new ArrayList<>();
    byte[] packs = value.toArray();
    FieldReader in = new FieldReader(packs, 0, packs.length);
    while (in.remaining() > 0) {
      messages.addAll(PackedMessages.messages(in.sized().toArray()));
    }
    return messages;
  }

  /** The keys of the store that nobody else may write until the branch is ended. */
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

  /** The bytes that it counts for. */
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
