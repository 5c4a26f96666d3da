package io.levee.store.topic;

/**
 * A producer's own number for a message. Those of one producer go up by one from message to
 * message, from wherever it begins.
 *
 * @param producer its name, at least one character; nobody else has it
 * @param sequence the number, not negative
 */
public record ProducerSequence(String producer, long sequence) {

  public ProducerSequence {
    if (producer.isEmpty()) {
      throw new IllegalArgumentException("A producer name must not be empty");
    }
    if (sequence < 0) {
      throw new IllegalArgumentException(
          "The sequence of producer %s must not be negative: %d".formatted(producer, sequence));
    }
  }

  /** Whether this is the next one after another. */
  public boolean follows(ProducerSequence before) {
    return sequence == before.sequence + 1 && producer.equals(before.producer);
  }
}
