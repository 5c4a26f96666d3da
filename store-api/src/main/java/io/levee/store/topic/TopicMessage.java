package io.levee.store.topic;

import io.levee.store.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * What is appended to a topic. It is never changed afterwards; a correction is another message.
 *
 * @param value what it says; may be empty
 * @param key what it is about. A topic may {@linkplain TopicOptions#compaction keep the newest
 *     message} of each key
 * @param headers what else is told of it, by name
 * @param identity the producer's own name for it, at least one character. As long as the topic
 *     holds a message of that identity, another one is refused: so a producer that got no answer
 *     may append again
 * @param deduplicationKey what it is recognized by as a repetition, in a topic that {@linkplain
 *     TopicOptions#deduplicateMillis looks for them}; at least one byte
 * @param eventAtMillis when that happened which it tells of, by the producer's clock
 * @param producerSequence whose message it is, and which. The topic takes each once and in its
 *     order, for as long as the store remembers the producer: a repetition is left out, and a gap
 *     is refused, so that nothing is lost that was refused before. It does not go with a
 *     deduplication key, which leaves gaps
 */
public record TopicMessage(
    Bytes value,
    Optional<Bytes> key,
    Map<String, Bytes> headers,
    Optional<String> identity,
    Optional<Bytes> deduplicationKey,
    OptionalLong eventAtMillis,
    Optional<ProducerSequence> producerSequence) {

  /** The header of a dead letter that names the topic which it was in. */
  public static final String DEAD_TOPIC = "levee.dead.topic";

  /** The header of a dead letter that names the group which gave up on it. */
  public static final String DEAD_GROUP = "levee.dead.group";

  /** The header of a dead letter with the position that it had, in decimal. */
  public static final String DEAD_POSITION = "levee.dead.position";

  /** The header of a dead letter that says how often it was handed out, in decimal. */
  public static final String DEAD_DELIVERIES = "levee.dead.deliveries";

  public TopicMessage {
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(eventAtMillis, "eventAtMillis");
    headers =
        headers.isEmpty() ? Map.of() : Collections.unmodifiableSortedMap(new TreeMap<>(headers));
    if (identity.isPresent() && identity.get().isEmpty()) {
      throw new IllegalArgumentException("A message identity must not be empty");
    }
    if (deduplicationKey.isPresent() && deduplicationKey.get().isEmpty()) {
      throw new IllegalArgumentException("A deduplication key must not be empty");
    }
    if (deduplicationKey.isPresent() && producerSequence.isPresent()) {
      throw new IllegalArgumentException(
          "A message cannot have both a deduplication key and a producer sequence: "
              + producerSequence.get());
    }
  }

  /** A message that says {@code value} and no more. */
  public static TopicMessage of(Bytes value) {
    return new TopicMessage(
        value,
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        Optional.empty());
  }

  /**
   * A message which says that there is nothing any more about {@code key}: one with a key and an
   * empty value. A topic that {@linkplain Compaction keeps the newest message of each key} removes
   * it, too, after a time.
   */
  public static TopicMessage tombstone(Bytes key) {
    return of(Bytes.EMPTY).withKey(key);
  }

  /** Whether it is a {@linkplain #tombstone tombstone}. */
  public boolean isTombstone() {
    return key.isPresent() && value.isEmpty();
  }

  /** The same about {@code newKey}. */
  public TopicMessage withKey(Bytes newKey) {
    return new TopicMessage(
        value,
        Optional.of(newKey),
        headers,
        identity,
        deduplicationKey,
        eventAtMillis,
        producerSequence);
  }

  /** The same with one more header, or another value for one that it has. */
  public TopicMessage withHeader(String name, Bytes headerValue) {
    Map<String, Bytes> more = new TreeMap<>(headers);
    more.put(name, headerValue);
    return new TopicMessage(
        value, key, more, identity, deduplicationKey, eventAtMillis, producerSequence);
  }

  /** The same under a name of its own. */
  public TopicMessage withIdentity(String newIdentity) {
    return new TopicMessage(
        value,
        key,
        headers,
        Optional.of(newIdentity),
        deduplicationKey,
        eventAtMillis,
        producerSequence);
  }

  /** The same, recognized by {@code newKey} as a repetition. */
  public TopicMessage withDeduplicationKey(Bytes newKey) {
    return new TopicMessage(
        value, key, headers, identity, Optional.of(newKey), eventAtMillis, producerSequence);
  }

  /** The same as the message of that number of a producer. */
  public TopicMessage withSequence(String producer, long sequence) {
    return new TopicMessage(
        value,
        key,
        headers,
        identity,
        deduplicationKey,
        eventAtMillis,
        Optional.of(new ProducerSequence(producer, sequence)));
  }

  /** The same without any name, key or number that it was recognized by. */
  public TopicMessage anonymous() {
    return new TopicMessage(
        value, key, headers, Optional.empty(), Optional.empty(), eventAtMillis, Optional.empty());
  }

  /** The same, telling of what happened at {@code newEventAtMillis}. */
  public TopicMessage withEventAt(long newEventAtMillis) {
    return new TopicMessage(
        value,
        key,
        headers,
        identity,
        deduplicationKey,
        OptionalLong.of(newEventAtMillis),
        producerSequence);
  }

  /**
   * The bytes of value, key and headers: what the limits of a topic are measured in, and what it
   * counts.
   */
  public int size() {
    int size = value.size() + (key.isPresent() ? key.get().size() : 0);
    for (Map.Entry<String, Bytes> header : headers.entrySet()) {
      size += Bytes.utf8(header.getKey()).size() + header.getValue().size();
    }
    return size;
  }
}
