package io.levee.testkit.model;

import java.util.List;
import java.util.stream.Stream;

/**
 * A producer that numbers its messages, and where they lie.
 *
 * @param first the number of its first one
 * @param positions the positions from that one on
 */
record ModelProducer(long first, List<Long> positions) {

  long last() {
    return first + positions.size() - 1;
  }

  /** 0 for a message that the model does not know. */
  long position(long sequence) {
    return sequence < first ? 0 : positions.get((int) (sequence - first));
  }

  ModelProducer appended(long position) {
    return new ModelProducer(
        first, Stream.concat(positions.stream(), Stream.of(position)).toList());
  }
}
