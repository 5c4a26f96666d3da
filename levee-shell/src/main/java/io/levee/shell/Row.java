package io.levee.shell;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A value with its identity.
 *
 * @param identity empty if the shell should generate one
 */
record Row(String identity, JsonNode value) {

  static Row of(JsonNode value) {
    return new Row("", value);
  }

  boolean isNamed() {
    return !identity.isEmpty();
  }
}
