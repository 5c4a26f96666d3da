package io.levee.cli.transfer.format;

import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** A JSON object to be written, with its fields in the order in which they were added. */
public final class JsonObject {

  private final Map<String, Object> fields = new LinkedHashMap<>();

  /** Starts a record. */
  public static JsonObject of(RecordType type) {
    return new JsonObject().put("type", type);
  }

  /** Starts a record that belongs to {@code destination}. */
  public static JsonObject of(RecordType type, Address destination) {
    return of(type).put("destination", destination.toString());
  }

  /** Adds a value of a type that {@link JsonLinesWriter} knows. Null adds nothing. */
  public JsonObject put(String name, Object value) {
    if (value != null) {
      fields.put(name, value);
    }
    return this;
  }

  /** Adds a number unless it is 0. */
  public JsonObject number(String name, long value) {
    return value == 0 ? this : put(name, value);
  }

  /** Adds a flag if it is set. */
  public JsonObject flag(String name, boolean value) {
    return value ? put(name, true) : this;
  }

  /** Adds opaque bytes as {@code body}, or as {@code rawBody} if they have to be streamed. */
  public JsonObject body(RawBody body) throws IOException {
    return body.size() > RawBody.INLINE_BYTES
        ? put(JsonLinesReader.STREAMED, body)
        : put("body", Bytes.wrap(body.readAll()));
  }

  Map<String, Object> fields() {
    return fields;
  }
}
