package io.levee.store.topic;

import java.util.SortedMap;

/**
 * Where messages came to lie that a transaction appended. Positions are given at the commit: before
 * it was answered, and when it was refused, every method throws {@link IllegalStateException}.
 *
 * <p>In an XA branch, positions are available after its commit in one or two phases, unless the
 * store was reopened in between.
 */
public interface Appended {

  /** The position of the first one that was appended; 0 when all were repetitions. */
  long first();

  /** The position of the last one; all others lie between, in their order. */
  long last();

  /**
   * The messages that were not appended, because the topic had them: by their {@linkplain
   * TopicMessage#producerSequence sequence}, or their key where it looks for {@linkplain
   * TopicOptions#deduplicateMillis repetitions}. By their place in the list, from 0, the position
   * of the one that stands; 0 when the store does not know any more where a producer's message
   * lies.
   */
  SortedMap<Integer, Long> repeated();

  /** The position of a message by its place in the list, or of the one that it repeats. */
  default long position(int index) {
    Long standing = repeated().get(index);
    return standing != null ? standing : first() + index - repeated().headMap(index).size();
  }
}
