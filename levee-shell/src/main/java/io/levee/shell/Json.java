package io.levee.shell;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Converts JSON values between statements, the store and results. */
final class Json {

  /** Keeps the full precision of numbers. */
  private static final JsonMapper STORED =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private static final JsonMapper WRITTEN =
      STORED
          .rebuild()
          .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
          .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
          .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private Json() {}

  static ObjectNode object() {
    return STORED.createObjectNode();
  }

  /** Parses a value from a statement. */
  static JsonNode written(String text) {
    try {
      return WRITTEN.readTree(text);
    } catch (JsonProcessingException e) {
      throw Refusal.SYNTAX_ERROR.because(e.getOriginalMessage());
    }
  }

  static Bytes bytes(Object value) {
    try {
      return Bytes.wrap(STORED.writeValueAsBytes(value));
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads one of the shell's own records, which {@link #bytes} wrote. */
  static <T> T read(Bytes bytes, Class<T> type) {
    try {
      return STORED.readValue(bytes.toArray(), type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a stored value for a result. Other programs may store anything: text that is not JSON
   * becomes a string, and binary data {@code {"base64": …}}.
   */
  static JsonNode shown(Bytes stored) {
    try {
      JsonNode value = STORED.readTree(stored.toArray());
      return value.isMissingNode() ? STORED.getNodeFactory().textNode("") : value;
    } catch (IOException noJson) {
      return text(stored.asBuffer());
    }
  }

  /** Returns a stored value for an update. A value that is not JSON becomes a binary node. */
  static JsonNode parsed(Bytes stored) {
    try {
      return STORED.readTree(stored.toArray());
    } catch (IOException noJson) {
      return STORED.getNodeFactory().binaryNode(stored.toArray());
    }
  }

  private static JsonNode text(ByteBuffer stored) {
    try {
      return STORED
          .getNodeFactory()
          .textNode(StandardCharsets.UTF_8.newDecoder().decode(stored.duplicate()).toString());
    } catch (CharacterCodingException noText) {
      byte[] bytes = new byte[stored.remaining()];
      stored.get(bytes);
      return object().put("base64", Base64.getEncoder().encodeToString(bytes));
    }
  }
}
