package io.levee.cli.browse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.message.AmqpBody;
import io.levee.cli.message.BodyType;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.OpenWireValues;
import io.levee.cli.message.RawBody;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.ZipException;

/**
 * The printable form of a body or other bytes. An object message stays serialized.
 *
 * @param format {@code text}, {@code hex}, {@code map} or {@code list}
 * @param truncated whether the value is only the beginning
 * @param error why a JMS body is shown as stored instead of decoded; usually null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record BodyView(String format, Object value, boolean truncated, String error) {

  BodyView(String format, Object value, boolean truncated) {
    this(format, value, truncated, null);
  }

  /** Empty if the message has no body. At most about {@code limit} bytes are shown. */
  static Optional<BodyView> of(FoundMessage message, int limit, boolean hex) throws IOException {
    Optional<RawBody> stored = message.content();
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    Optional<byte[]> payload = hex ? Optional.empty() : AmqpBody.payload(message, limit + 1);
    if (payload.isPresent()) {
      return Optional.of(bytes(new ByteArrayInputStream(payload.get()), limit, false));
    }
    try (InputStream in = message.openBody()) {
      return Optional.of(
          switch (hex ? BodyType.OBJECT : message.bodyType()) {
            case TEXT ->
                text(OpenWireValues.readText(new BufferedInputStream(in), bytesFor(limit)), limit);
            case MAP -> PrintableValues.mapView(in, limit);
            case STREAM -> PrintableValues.listView(in, limit);
            case OBJECT -> bytes(in, limit, true);
            default -> bytes(in, limit, false);
          });
    } catch (ZipException | EOFException | StreamCorruptedException e) {
      // The broker stores what a client sends without decoding it.
      try (InputStream in = stored.get().open()) {
        BodyView raw = bytes(in, limit, true);
        return Optional.of(
            new BodyView(raw.format, raw.value, raw.truncated, "cannot be decoded: " + e));
      }
    }
  }

  /** So many bytes of UTF-8 have more than {@code chars} characters. */
  static int bytesFor(int chars) {
    return (int) Math.min(3 * (chars + 1L), PrintableValues.UNLIMITED);
  }

  static BodyView text(String text, int limit) {
    if (text.length() <= limit) {
      return new BodyView("text", text, false);
    }
    boolean splitsPair = limit > 0 && Character.isHighSurrogate(text.charAt(limit - 1));
    return new BodyView("text", text.substring(0, splitsPair ? limit - 1 : limit), true);
  }

  /** As text if the bytes are UTF-8 without unusual control characters, otherwise in hex. */
  static BodyView bytes(InputStream in, int limit, boolean hex) throws IOException {
    byte[] bytes = in.readNBytes(limit);
    boolean truncated = in.read() >= 0;
    Optional<String> text = hex ? Optional.empty() : asText(bytes, truncated);
    return new BodyView(
        text.isPresent() ? "text" : "hex",
        text.orElseGet(() -> HexFormat.of().formatHex(bytes)),
        truncated);
  }

  private static Optional<String> asText(byte[] bytes, boolean truncated) {
    CharBuffer text = CharBuffer.allocate(bytes.length);
    CoderResult result =
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), text, !truncated);
    return Optional.of(text.flip().toString())
        .filter(decoded -> !result.isError() && decoded.chars().allMatch(BodyView::isUsual));
  }

  private static boolean isUsual(int character) {
    return character >= ' ' || character == '\t' || character == '\n' || character == '\r';
  }
}
