package io.levee.shell;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import io.levee.store.Bytes;
import io.levee.store.topic.TopicMessage;
import java.util.Base64;

/**
 * The parts of a topic's declaration that the store has no option for.
 *
 * @param deduplicateOn the field that identifies duplicates; empty for none
 * @param compactOn the field that is the message's key for compaction; empty for none
 */
@JsonIgnoreProperties(ignoreUnknown = true) // older records also have the public rate
record TopicRules(String deduplicateOn, String compactOn) {

  static final TopicRules NONE = new TopicRules("", "");

  /** Older records lack the newer fields. */
  TopicRules {
    compactOn = compactOn == null ? "" : compactOn;
  }

  TopicRules deduplicatingOn(String field) {
    return new TopicRules(field, compactOn);
  }

  TopicRules compactingOn(String field) {
    return new TopicRules(deduplicateOn, field);
  }

  /** Returns the message for {@code value}. */
  TopicMessage message(String identity, JsonNode value) {
    TopicMessage message = about(value).withIdentity(identity);
    JsonNode key = deduplicateOn.isEmpty() ? null : value.get(deduplicateOn);
    return key == null ? message : message.withDeduplicationKey(key(key));
  }

  /** A value that has only its key field is a tombstone. */
  private TopicMessage about(JsonNode value) {
    JsonNode key = compactOn.isEmpty() ? null : value.get(compactOn);
    if (key == null) {
      return TopicMessage.of(Json.bytes(value));
    }
    return value.size() == 1
        ? TopicMessage.tombstone(Json.bytes(key))
        : TopicMessage.of(Json.bytes(value)).withKey(Json.bytes(key));
  }

  /** The string "1" and the number 1 are different keys. */
  private Bytes key(JsonNode value) {
    if (value.isTextual()) {
      return Bytes.utf8("text " + value.textValue());
    }
    if (value.isIntegralNumber()) {
      return Bytes.utf8("number " + value.bigIntegerValue());
    }
    if (value.size() == 1 && value.path("base64").isTextual()) {
      try {
        byte[] bytes = Base64.getDecoder().decode(value.get("base64").textValue());
        return Bytes.utf8("bytes " + Base64.getEncoder().encodeToString(bytes));
      } catch (IllegalArgumentException notBase64) {
        throw wrongKey(value);
      }
    }
    throw wrongKey(value);
  }

  private ShellException wrongKey(JsonNode value) {
    return Refusal.DEDUPLICATION_KEY.because(
        "The deduplication field %s must be a string, an integer, a UUID or bytes, but is %s."
            .formatted(deduplicateOn, ErrorText.abbreviated(value.toString())));
  }
}
