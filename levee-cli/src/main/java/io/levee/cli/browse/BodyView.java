package io.levee.cli.browse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.message.BodyStream;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.RawBody;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UTFDataFormatException;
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

  private static final int BUFFER_CHARS = 2_048;

  BodyView(String format, Object value, boolean truncated) {
    this(format, value, truncated, null);
  }

  /** Empty if the message has no body. At most about {@code limit} bytes are shown. */
  static Optional<BodyView> of(FoundMessage message, int limit, boolean hex) throws IOException {
    Optional<RawBody> stored = BodyStream.stored(message);
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    Optional<byte[]> payload = hex ? Optional.empty() : BodyStream.amqpPayload(message, limit + 1);
    if (payload.isPresent()) {
      return Optional.of(bytes(new ByteArrayInputStream(payload.get()), limit, false));
    }
    try (InputStream in = BodyStream.open(message)) {
      return Optional.of(
          switch (hex ? BodyStream.Type.OBJECT : BodyStream.type(message)) {
            case TEXT -> text(new OpenWireStringReader(in), limit);
            case MAP -> PrimitiveValues.map(in, limit);
            case STREAM -> PrimitiveValues.list(in, limit);
            case OBJECT -> bytes(in, limit, true);
            default -> bytes(in, limit, false);
          });
    } catch (ZipException | EOFException | UTFDataFormatException e) {
      // The broker stores what a client sends without decoding it.
      try (InputStream in = stored.get().open()) {
        BodyView raw = bytes(in, limit, true);
        return Optional.of(
            new BodyView(raw.format, raw.value, raw.truncated, "cannot be decoded: " + e));
      }
    }
  }

  static BodyView text(Reader in, int limit) throws IOException {
    StringBuilder text = new StringBuilder();
    char[] buffer = new char[BUFFER_CHARS];
    int read = 0;
    while (text.length() <= limit && read >= 0) {
      text.append(buffer, 0, read);
      read = in.read(buffer);
    }
    boolean truncated = text.length() > limit;
    if (truncated) {
      boolean splitsPair = limit > 0 && Character.isHighSurrogate(text.charAt(limit - 1));
      text.setLength(splitsPair ? limit - 1 : limit);
    }
    return new BodyView("text", text.toString(), truncated);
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
