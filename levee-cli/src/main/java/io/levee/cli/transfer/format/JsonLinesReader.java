package io.levee.cli.transfer.format;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.levee.cli.console.GzipInput;
import io.levee.cli.message.OpenWireValues;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads JSON Lines in bounded memory, from UTF-8 or UTF-16, plain or gzip. Invalid input throws
 * {@link IllegalArgumentException}, and {@link #line} tells where.
 */
public final class JsonLinesReader implements Closeable {

  /** The one field that is decoded as it is read, and so may have any length. */
  static final String STREAMED = "rawBody";

  /** With the next, it bounds the heap that a record takes. */
  private static final int MAX_VALUES = 300_000;

  private static final int MAX_CHARS = 16 << 20;

  /** Each level of a typed value takes two, and a record adds a few. */
  private static final int MAX_JSON_DEPTH = 2 * OpenWireValues.MAX_DEPTH + 10;

  private static final JsonFactory JSON =
      new JsonFactoryBuilder()
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          // The names in properties and maps are the user's, and any number of them is valid.
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(1 << 20)
                  .maxStringLength(MAX_CHARS)
                  .build())
          .build();

  private final JsonParser json;
  private final BodySpool spool;
  private boolean exhausted;
  private long line;
  private long endLine;
  private int values;
  private int chars;

  /** Large bodies pass through a temporary file in {@code spoolDirectory}. */
  public JsonLinesReader(InputStream in, Path spoolDirectory) throws IOException {
    spool = new BodySpool(spoolDirectory);
    PushbackInputStream content =
        new PushbackInputStream(GzipInput.decompressed(in), 2) {
          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            int count = super.read(target, offset, length);
            exhausted = count < 0;
            return count;
          }
        };
    byte[] start = content.readNBytes(2);
    content.unread(start);
    // Jackson reads UTF-16 too, but would silently replace an unpaired surrogate.
    Charset wide =
        switch (HexFormat.of().formatHex(start)) {
          case "feff", "fffe" -> UTF_16;
          case String first when first.matches("00..") -> UTF_16BE;
          case String first when first.matches("..00") -> UTF_16LE;
          default -> null;
        };
    json =
        wide == null
            ? JSON.createParser(content)
            : JSON.createParser(new InputStreamReader(content, wide.newDecoder()));
  }

  /** Reads what {@link JsonLinesWriter#toBytes} wrote, which has no streamed field. */
  public static Fields parse(Bytes line) throws IOException {
    try (JsonLinesReader reader =
        new JsonLinesReader(new ByteArrayInputStream(line.toArray()), Path.of(""))) {
      return reader.next().orElseThrow();
    }
  }

  /** The line on which the last record starts. */
  public long line() {
    return line;
  }

  /** The next record, after any blank lines; empty at the end of the input. */
  public Optional<Fields> next() throws IOException {
    try {
      return json.nextToken() == null ? Optional.empty() : Optional.of(record());
    } catch (CharacterCodingException e) {
      line = json.currentLocation().getLineNr();
      throw new IllegalArgumentException(
          "Invalid UTF-16 here or soon after: half of a character is missing.", e);
    } catch (JsonProcessingException e) {
      if (!json.getParsingContext().inRoot()) {
        throw new IllegalArgumentException(describeInRecord(e), e);
      }
      line = json.currentLocation().getLineNr();
      throw new IllegalArgumentException(
          ("Invalid JSON: %s. The input must be JSON Lines, plain or gzip, and only its start may"
                  + " have a byte order mark. Remove those of concatenated files.")
              .formatted(e.getOriginalMessage()),
          e);
    }
  }

  private String describeInRecord(JsonProcessingException e) {
    if (exhausted) {
      return "The input is truncated: it ends in the middle of a record.";
    }
    int at = json.currentLocation().getLineNr();
    return at > line
        ? "The line ends in the middle of a record, and line %d does not continue it: %s."
            .formatted(at, e.getOriginalMessage())
        : "Invalid JSON: " + e.getOriginalMessage() + ".";
  }

  private Fields record() throws IOException {
    line = json.currentTokenLocation().getLineNr();
    if (line == endLine) { // errors and resend name a record by its line
      throw new IllegalArgumentException("Text follows the record. Write one object per line.");
    }
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw new IllegalArgumentException(
          "Expected a JSON object. Write one object per line, without an enclosing array.");
    }
    values = 0;
    chars = 0;
    Fields record = new Fields(object(true));
    endLine = json.currentTokenLocation().getLineNr();
    return record;
  }

  /** An ObjectMapper would load the streamed field, bound no record, and be slow to start. */
  private Map<String, Object> object(boolean top) throws IOException {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      if (fields.containsKey(name)) {
        throw new IllegalArgumentException("The field " + Fields.quote(name) + " appears twice.");
      }
      countChars(name.length());
      boolean streamed = json.nextToken() == JsonToken.VALUE_STRING && top && name.equals(STREAMED);
      fields.put(name, streamed ? streamed() : value());
    }
    return fields;
  }

  private RawBody streamed() throws IOException {
    spool.reset();
    try {
      json.readBinaryValue(spool);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "\"" + STREAMED + "\" is not valid Base64: " + e.getMessage(), e);
    }
    return spool.finish();
  }

  private Object value() throws IOException {
    if (++values > MAX_VALUES) {
      throw new IllegalArgumentException(
          "The record has more than %d values. Put a large body into \"%s\"."
              .formatted(MAX_VALUES, STREAMED));
    }
    if (json.getParsingContext().getNestingDepth() > MAX_JSON_DEPTH) {
      throw new IllegalArgumentException(TypedValues.TOO_DEEP);
    }
    return switch (json.currentToken()) {
      case START_OBJECT -> object(false);
      case START_ARRAY -> array();
      case VALUE_STRING -> text();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> json.getDecimalValue();
      case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
      default -> null;
    };
  }

  private String text() throws IOException {
    try {
      String text = json.getText();
      countChars(text.length());
      return text;
    } catch (StreamConstraintsException e) {
      throw tooLong(e);
    }
  }

  private void countChars(int count) {
    chars += count;
    if (chars > MAX_CHARS) {
      throw tooLong(null);
    }
  }

  private static IllegalArgumentException tooLong(Exception cause) {
    return new IllegalArgumentException(
        "The record is longer than %d MiB. Put a large body into \"%s\", which has no limit."
            .formatted(MAX_CHARS >> 20, STREAMED),
        cause);
  }

  private List<Object> array() throws IOException {
    List<Object> elements = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value());
    }
    return elements;
  }

  @Override
  public void close() throws IOException {
    json.close();
    spool.close();
  }
}
