package io.levee.leveldb.key;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The first byte of every key. A number that was given is never given again, also when its family
 * is gone; a store that holds an unknown one is not opened.
 *
 * <p>Numbers are {@code u8}, {@code u32}, {@code u64}, unsigned and big-endian, so that the order
 * of the bytes is the order of the numbers; text and a program's own keys stand only at the end of
 * a key.
 */
public enum KeyFamily {
  /** Facts of the store as a whole. */
  STORE(0x00, "name utf8", "format: magic, version, store id; head: commit number, next ids"),
  /** The dictionary of destinations. */
  DESTINATION(0x10, "kind u8, name utf8", "destination id, options, created"),
  /** Counters and watermarks of a destination, absolute, written with every change to it. */
  COUNTERS(0x12, "destination u32", "flags, totals, per lane: low, tail, erase-from, count, bytes"),
  /** A message, and the fence at the end of each lane. */
  ENTRY(0x20, "destination u32, lane u8, sequence u64", "header, metadata, body when small"),
  /** A piece of a large body. */
  CHUNK(0x21, "content u64, ordinal u32", "bytes"),
  /** Where the message of an identity lies. */
  IDENTITY(
      0x22, "producer hash 16 bytes, producer sequence u64, destination u32", "lane, sequence"),
  /** Messages in the order of their expiry. */
  EXPIRY(0x23, "expires-at u64, destination u32, lane u8, sequence u64", "nothing"),
  /** The failed attempts, retry time and unfinished runs of a message that has any. */
  REDELIVERY(0x24, "destination u32, lane u8, sequence u64", "count, due-at, unfinished"),
  /** Dead letters by origin, and the fence of each origin. */
  DEAD_LETTER(
      0x25, "channel u32, origin u32, sequence u64", "origin's name and sequence, reason, at"),
  /** A streamed body that no message has taken yet. */
  UNFINISHED(0x26, "content u64", "chunk size"),
  /** The retained last value of a destination. */
  RETAINED(0x27, "destination u32", "message"),
  /** A delayed job of a queue, or the end of a message's wait for a retry. */
  DELAYED_ENTRY(
      0x28,
      "destination u32, generation u32, due-at u64, number u64",
      "a job: lane, message; a retry: nothing"),
  /** Messages of a topic that were appended together, and the fence behind each topic. */
  MESSAGE_PACK(0x30, "topic u32, last position u64", "count, appended-at, bytes before, messages"),
  /** Where the message of an identity lies in a topic. */
  TOPIC_IDENTITY(0x31, "topic u32, identity utf8", "position"),
  /** A topic that keeps its messages: its options, where they begin and end. */
  TOPIC(0x32, "topic u32", "removed, name, options, first, last, bytes, erase-from"),
  /** Where a named reader of a topic is. */
  READER(0x33, "topic u32, name utf8", "position"),
  /** A group of workers that share a topic. */
  GROUP(0x34, "topic u32, name utf8", "id, options, position, counters"),
  /** A message that a group has handed out, and the fence before all of them. */
  IN_FLIGHT(0x35, "topic u32, group u32, position u64", "due-at, deliveries"),
  /** The last sequence of a producer. */
  PRODUCER(0x36, "producer hash 16 bytes", "last sequence, commit number"),
  /** The message of a topic that keeps out its repetitions. */
  REPETITION(0x37, "topic u32, deduplication key", "position, appended-at"),
  /** The messages of a compacted topic by their keys, the newest first. */
  TOPIC_KEY(0x38, "topic u32, key hash 16 bytes, inverted position u64", "nothing"),
  /** A durable subscription. */
  SUBSCRIPTION(0x3A, "topic u32, subscription u32", "name, data, settled-through, settled totals"),
  /** A range of messages that a subscription settled ahead of others. */
  SETTLED(0x3B, "topic u32, subscription u32, first u64", "last"),
  /** What is known of a producer that numbers its messages for a topic. */
  TOPIC_PRODUCER(
      0x3C, "topic u32, name utf8", "commit number, last sequence, where its last messages lie"),
  /** A message that a topic will have when it is due. */
  DELAYED(0x3D, "topic u32, due-at u64, number u64", "message"),
  /** The delayed messages of a topic, together. */
  SCHEDULE(0x3E, "topic u32", "count, bytes, from"),
  /** What compaction removes from a topic later, in the order in which it is due. */
  REMOVAL(0x3F, "topic u32, due-at u64, position u64", "deduplication key"),
  /** A branch of a distributed transaction, prepared and not ended, or not forgotten. */
  BRANCH(0x40, "branch u64", "state, xid, prepared-at, operations, destinations"),
  /** A message that a branch will store. */
  PREPARED(0x42, "branch u64, ordinal u32", "destination, lane, message without its body"),
  /** A message that a branch holds. */
  HOLD(0x43, "branch u64, ordinal u32", "kind, position, subscription, target, reason"),
  /** What a branch will do in collections and in topics that keep their messages. */
  PROMISE(0x44, "branch u64, ordinal u32", "kind, place, name, key, number, group, value"),
  /** An item of a collection, and the fence behind each collection. */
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

  /** The parts of its keys after the tag, for people. */
  public String keyParts() {
    return keyParts;
  }

  /** The parts of its values, for people. */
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
