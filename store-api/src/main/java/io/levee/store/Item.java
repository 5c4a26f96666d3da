package io.levee.store;

import java.util.Objects;

/**
 * One entry of a collection.
 *
 * @param key its key, at least one byte; keys are ordered as unsigned bytes
 * @param value its value, which may be empty
 */
public record Item(Bytes key, Bytes value) {
  public Item {
    Objects.requireNonNull(value, "value");
    if (key.isEmpty()) {
      throw new IllegalArgumentException("A key must not be empty");
    }
  }
}
