package io.levee.leveldb.key;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The first byte of every key. A tag is never reused, even if its family is retired. A store with
 * an unknown tag is not opened.
 *
 * <p>Numbers are {@code u8}, {@code u32}, {@code u64}, unsigned and big-endian, so that the order
 * of the bytes is the order of the numbers; text and application keys appear only at the end of a
 * key.
 */
public enum KeyFamily {
  /** Store-wide metadata. */
  STORE(0x00, "name utf8", "format: magic, version, store id; head: commit number, next ids"),
  /** The dictionary of destinations. */
  DESTINATION(0x10, "kind u8, name utf8", "destination id, options, created"),
  /** Counters and watermarks of a destination, absolute, written with every change to it. */
  COUNTERS(0x12, "destination u32", "flags, totals, per lane: low, tail, erase-from, count, bytes"),
  /** A message, and the fence at the end of each lane. */
  ENTRY(0x20, "destination u32, lane u8, sequence u64", "header, metadata, body when small"),
  /** A piece of a large body. */
  CHUNK(0x21, "content u64, ordinal u32", "bytes"),
  /** The position of the message with an identity. */
  IDENTITY(
      0x22, "producer hash 16 bytes, producer sequence u64, destination u32", "lane, sequence"),
  /** Messages in the order of their expiry. */
  EXPIRY(0x23, "expires-at u64, destination u32, lane u8, sequence u64", "nothing"),
  /** The failed attempts, retry time and unfinished runs of a message that has any. */
  REDELIVERY(0x24, "destination u32, lane u8, sequence u64", "count, due-at, unfinished"),
  /** Dead letters by origin, and the fence of each origin. */
  DEAD_LETTER(
      0x25, "channel u32, origin u32, sequence u64", "origin's name and sequence, reason, at"),
  /** A streamed body that no message references yet. */
  UNFINISHED(0x26, "content u64", "chunk size"),
  /** The retained last value of a destination. */
  RETAINED(0x27, "destination u32", "message"),
  /** A delayed job of a queue, or the end of a message's wait for a retry. */
  DELAYED_ENTRY(
      0x28,
      "destination u32, generation u32, due-at u64, number u64",
      "a job: lane, message; a retry: nothing"),
  /** Messages of a log topic that were appended together, and the fence after each topic. */
  MESSAGE_PACK(0x30, "topic u32, last position u64", "count, appended-at, bytes before, messages"),
  /** The position of the message with an identity in a log topic. */
  TOPIC_IDENTITY(0x31, "topic u32, identity utf8", "position"),
  /** A log topic: its options, and its first and last positions. */
  TOPIC(0x32, "topic u32", "removed, name, options, first, last, bytes, erase-from"),
  /** Where a named reader of a topic is. */
  READER(0x33, "topic u32, name utf8", "position"),
  /** A consumer group of a log topic. */
  GROUP(0x34, "topic u32, name utf8", "id, options, position, counters"),
  /** A message that a consumer group has dispatched, and the fence before all of them. */
  IN_FLIGHT(
      0x35,
      "topic u32, group u32, position u64",
      "due-at, deliveries, leased, unfinished, excused"),
  /** The last sequence of a producer. */
  PRODUCER(0x36, "producer hash 16 bytes", "last sequence, commit number"),
  /** A deduplication key of a log topic, with the position of the original message. */
  REPETITION(0x37, "topic u32, deduplication key", "position, appended-at"),
  /** The messages of a compacted topic by their keys, the newest first. */
  TOPIC_KEY(0x38, "topic u32, key hash 16 bytes, inverted position u64", "nothing"),
  /** A durable subscription. */
  SUBSCRIPTION(0x3A, "topic u32, subscription u32", "name, data, settled-through, settled totals"),
  /** A range of messages that a subscription settled ahead of others. */
  SETTLED(0x3B, "topic u32, subscription u32, first u64", "last"),
  /** The last sequence of a log topic's producer, and the positions of its last messages. */
  TOPIC_PRODUCER(
      0x3C, "topic u32, name utf8", "commit number, last sequence, where its last messages lie"),
  /** A delayed message of a log topic. */
  DELAYED(0x3D, "topic u32, due-at u64, number u64", "message"),
  /** The totals of a log topic's delayed messages. */
  SCHEDULE(0x3E, "topic u32", "count, bytes, from"),
  /** The tombstones and deduplication keys that compaction removes later, by due time. */
  REMOVAL(0x3F, "topic u32, due-at u64, position u64", "deduplication key"),
  /** An XA branch that is in doubt, or has a heuristic outcome that is not yet forgotten. */
  BRANCH(0x40, "branch u64", "state, xid, prepared-at, operations, destinations, optional owner"),
  /** A message that a branch will store. */
  PREPARED(0x42, "branch u64, ordinal u32", "destination, lane, message without its body"),
  /** A message that a branch holds. */
  HOLD(0x43, "branch u64, ordinal u32", "kind, position, subscription, target, reason"),
  /** An operation of a prepared branch on a collection or a log topic. */
  PROMISE(0x44, "branch u64, ordinal u32", "kind, place, name, key, number, group, value"),
  /** An item of a collection, and the fence after each collection. */
  ITEM(0x50, "collection u32, user key", "user value"),
  /** A collection and its counters. */
  COLLECTION(0x51, "collection u32", "removed, name, created, count, bytes");

  private final int tag;
  private final String keyParts;
  private final String valueParts;

  KeyFamily(int tag, String keyParts, String valueParts) {
    this.tag = tag;
    this.keyParts = keyParts;
    this.valueParts = valueParts;
  }

  /** The number on disk. */
  public int tag() {
    return tag;
  }

  /** Describes the parts of its keys after the tag. */
  public String keyParts() {
    return keyParts;
  }

  /** Describes the parts of its values. */
  public String valueParts() {
    return valueParts;
  }

  private static final Map<Integer, Optional<KeyFamily>> BY_TAG =
      Arrays.stream(values()).collect(Collectors.toMap(KeyFamily::tag, Optional::of));

  /** The family of a key, or empty when its first byte is not one. */
  public static Optional<KeyFamily> of(byte[] key) {
    return key.length == 0
        ? Optional.empty()
        : BY_TAG.getOrDefault(key[0] & 0xFF, Optional.empty());
  }
}
