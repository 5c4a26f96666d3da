package io.levee.leveldb.edit;

import io.levee.store.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * The new content that a message gets with its move. An application's message has only a body.
 *
 * @param set the properties of a JMS message to add or replace
 * @param remove the names of those to remove
 */
public record Correction(List<Property> set, List<String> remove, Optional<Bytes> body, Form form) {

  /** What kind of message it is for, and so how its body is stored. */
  public enum Form {
    APPLICATION,
    JMS_TEXT,
    JMS_BYTES
  }

  /** {@code type} is a JMS type as Java spells it, such as {@code int}, or {@code string}. */
  public record Property(String name, String type, String value) {}

  /** At least what it adds to a request. */
  public long bytes() {
    return 200 + body.map(Bytes::size).orElse(0) + 3L * (set.toString() + remove).length();
  }
}
