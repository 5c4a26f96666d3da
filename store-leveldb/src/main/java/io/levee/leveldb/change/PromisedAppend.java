package io.levee.leveldb.change;

import io.levee.store.Bytes;
import io.levee.store.topic.ProducerSequence;
import java.util.List;

/**
 * What the commit of a branch needs to report the positions of one append to its caller. It is not
 * stored, so a recovered branch reports nothing.
 *
 * @param listener receives the positions
 * @param duplicates the messages that the prepare left out, in order
 */
public record PromisedAppend(AppendListener listener, List<Duplicate> duplicates) {

  /** A message that was left out after {@code packsBefore} packs had been kept. */
  public record Duplicate(int packsBefore, Original original) {}

  /**
   * The message that a duplicate repeats. One that has no position at the prepare is looked up at
   * the commit.
   */
  public sealed interface Original {
    record Stored(long position) implements Original {}

    record ByKey(Bytes deduplicationKey) implements Original {}

    record BySequence(ProducerSequence sequence) implements Original {}
  }

  public PromisedAppend {
    duplicates = List.copyOf(duplicates);
  }
}
