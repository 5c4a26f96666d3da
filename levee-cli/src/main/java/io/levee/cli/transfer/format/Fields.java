package io.levee.cli.transfer.format;

import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A parsed record. Reading a field removes it, so that unknown fields remain. Null is absent. */
public final class Fields {

  private static final int QUOTED_CHARS = 60;

  private final Map<String, Object> unread;

  Fields(Map<String, Object> fields) {
    unread = fields;
  }

  public boolean has(String name) {
    return unread.get(name) != null;
  }

  public Optional<Value> optional(String name) {
    return Optional.ofNullable(unread.remove(name)).map(json -> new Value(name, json));
  }

  /** Like {@link #optional}, but leaves the field unread. */
  public Optional<Value> peek(String name) {
    return Optional.ofNullable(unread.get(name)).map(json -> new Value(name, json));
  }

  public Value required(String name) {
    return optional(name)
        .orElseThrow(
            () -> new IllegalArgumentException("The field " + quote(name) + " is missing."));
  }

  /** The text of a field, or null. */
  public String text(String name) {
    return optional(name).map(Value::text).orElse(null);
  }

  /** The bytes of a field, or none. */
  public Bytes bytes(String name) {
    return optional(name).map(Value::bytes).orElse(Bytes.EMPTY);
  }

  /** A flag, or false. */
  public boolean flag(String name) {
    return optional(name).map(Value::flag).orElse(false);
  }

  /** An integer that is not negative, or 0. */
  public long count(String name) {
    return optional(name).map(Value::count).orElse(0L);
  }

  /** An integer within bounds, or 0. */
  public int integer(String name, int min, int max) {
    return optional(name).map(value -> (int) value.integer(min, max)).orElse(0);
  }

  /** A time in milliseconds since the epoch, or 0. */
  public long time(String name) {
    return optional(name).map(Value::time).orElse(0L);
  }

  /** The record's {@code destination}; see {@link Address#parse(String, Address.Kind...)}. */
  public Address address(Address.Kind... kinds) {
    return Address.parse(required("destination").text(), kinds);
  }

  /** The opaque bytes of {@code body} or {@code rawBody}, or none. */
  public RawBody body() {
    return rawBody().orElseGet(() -> RawBody.of(bytes("body")));
  }

  Optional<RawBody> rawBody() {
    if (has("body") && has(JsonLinesReader.STREAMED)) {
      throw new IllegalArgumentException("A record cannot have both \"body\" and \"rawBody\".");
    }
    return optional(JsonLinesReader.STREAMED)
        .map(value ->
            value.json() instanceof RawBody body ? body : RawBody.of(Bytes.wrap(value.base64())));
  }

  public void requireAllRead() {
    unread.values().removeIf(Objects::isNull);
    if (!unread.isEmpty()) {
      throw new IllegalArgumentException(
          "Unknown field %s for this type of record. Correct or remove it."
              .formatted(quote(unread.keySet().iterator().next())));
    }
  }

  static String quote(String text) {
    return '"'
        + (text.length() > QUOTED_CHARS ? text.substring(0, QUOTED_CHARS) + "..." : text)
        + '"';
  }
}
