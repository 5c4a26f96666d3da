package io.levee.store.topic;

import java.util.Objects;
import java.util.Optional;

/**
 * What a topic keeps, and what it takes. A message goes at whichever limit it reaches first; a
 * limit of 0 is none.
 *
 * @param retainMillis how long a message is kept after it was appended. Instants of a topic do not
 *     go back: after an append while the clock was ahead, those that follow count from that instant
 *     until the clock has reached it, and are kept for longer
 * @param retainBytes the most bytes that are held after any commit. An append that would exceed it
 *     removes the oldest messages in the same commit, and never one of its own
 * @param retainMessages the most messages that are held after any commit, likewise
 * @param maxMessageBytes the {@linkplain TopicMessage#size size} of the largest message; with 0 the
 *     store's limit for values holds, and it holds in any case
 * @param deduplicateMillis for how long a {@linkplain TopicMessage#deduplicationKey key} that was
 *     appended keeps out others, counted from the one that stands. Only keys count that came while
 *     the topic did so. A clock that is set back by more than that forgets it. What the topic has
 *     let go stays on the disk for as long
 * @param publicRate how often those append whom nobody knows, through a {@link PublicAppender};
 *     empty when they may not. It needs a largest message, so that an open door has a bound on what
 *     comes through it, and does not go with deduplication, whose answers would tell a stranger
 *     what was published, nor with compaction, by which he would replace what others have said
 * @param compaction how the newest message of each key is kept; empty to keep all of them
 */
public record TopicOptions(
    long retainMillis,
    long retainBytes,
    long retainMessages,
    int maxMessageBytes,
    long deduplicateMillis,
    Optional<PublicRate> publicRate,
    Optional<Compaction> compaction) {

  /** Keeps everything, and takes everything. */
  public static final TopicOptions KEEP_ALL =
      new TopicOptions(0, 0, 0, 0, 0, Optional.empty(), Optional.empty());

  public TopicOptions {
    Objects.requireNonNull(publicRate, "publicRate");
    Objects.requireNonNull(compaction, "compaction");
    if (retainMillis < 0
        || retainBytes < 0
        || retainMessages < 0
        || maxMessageBytes < 0
        || deduplicateMillis < 0) {
      throw new IllegalArgumentException(
          ("Topic limits must be positive, or 0 for no limit: retainMillis=%d"
                  + " retainBytes=%d retainMessages=%d maxMessageBytes=%d deduplicateMillis=%d")
              .formatted(
                  retainMillis, retainBytes, retainMessages, maxMessageBytes, deduplicateMillis));
    }
    if (publicRate.isPresent()
        && (maxMessageBytes == 0 || deduplicateMillis > 0 || compaction.isPresent())) {
      throw new IllegalArgumentException(
          ("A topic with a public rate must have a maximum message size and cannot use"
                  + " deduplication or compaction: maxMessageBytes=%d deduplicateMillis=%d"
                  + " compaction=%s")
              .formatted(
                  maxMessageBytes,
                  deduplicateMillis,
                  compaction.map(String::valueOf).orElse("none")));
    }
  }

  /** The same, keeping messages for so long. */
  public TopicOptions retainingMillis(long millis) {
    return new TopicOptions(
        millis,
        retainBytes,
        retainMessages,
        maxMessageBytes,
        deduplicateMillis,
        publicRate,
        compaction);
  }

  /** The same, holding at most so many bytes. */
  public TopicOptions retainingBytes(long bytes) {
    return new TopicOptions(
        retainMillis,
        bytes,
        retainMessages,
        maxMessageBytes,
        deduplicateMillis,
        publicRate,
        compaction);
  }

  /** The same, holding at most so many messages. */
  public TopicOptions retainingMessages(long messages) {
    return new TopicOptions(
        retainMillis,
        retainBytes,
        messages,
        maxMessageBytes,
        deduplicateMillis,
        publicRate,
        compaction);
  }

  /** The same, taking messages up to that size. */
  public TopicOptions takingMessagesUpTo(int bytes) {
    return new TopicOptions(
        retainMillis,
        retainBytes,
        retainMessages,
        bytes,
        deduplicateMillis,
        publicRate,
        compaction);
  }

  /** The same, keeping out what was appended less than so long ago. */
  public TopicOptions deduplicatingMillis(long millis) {
    return new TopicOptions(
        retainMillis, retainBytes, retainMessages, maxMessageBytes, millis, publicRate, compaction);
  }

  /** The same, open to those whom nobody knows; it takes messages up to some size already. */
  public TopicOptions openToAnyone(PublicRate rate) {
    return new TopicOptions(
        retainMillis,
        retainBytes,
        retainMessages,
        maxMessageBytes,
        deduplicateMillis,
        Optional.of(rate),
        compaction);
  }

  /** The same, keeping the newest message of each key. */
  public TopicOptions compacting(Compaction how) {
    return compacting(Optional.of(how));
  }

  /** The same, keeping all messages of each key. What went before does not come back. */
  public TopicOptions notCompacting() {
    return compacting(Optional.empty());
  }

  private TopicOptions compacting(Optional<Compaction> how) {
    return new TopicOptions(
        retainMillis,
        retainBytes,
        retainMessages,
        maxMessageBytes,
        deduplicateMillis,
        publicRate,
        how);
  }
}
