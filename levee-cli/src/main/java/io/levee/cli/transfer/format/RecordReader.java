package io.levee.cli.transfer.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.levee.cli.message.OpenWireValues;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads one JSON object per line in bounded memory. Invalid input throws {@link
 * IllegalArgumentException}, and {@link #line} tells where.
 */
public final class RecordReader implements Closeable {

  /** The one field that is decoded as it is read, and so may have any length. */
  static final String STREAMED = "rawBody";

  /** Bounds the heap that a line of many small values takes. */
  private static final int MAX_VALUES = 300_000;

  /** Each level of a typed value takes two, and a record adds a few. */
  private static final int MAX_JSON_DEPTH = 2 * OpenWireValues.MAX_DEPTH + 10;

  private static final JsonFactory JSON =
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .streamReadConstraints(StreamReadConstraints.builder().maxNameLength(1 << 20).build())
          .build();

  private final LineInput lines;
  private final BodySpool spool;
  private int values;

  /** Large bodies pass through a temporary file in {@code spoolDirectory}. */
  public RecordReader(InputStream in, Path spoolDirectory) throws IOException {
    lines = new LineInput(Utf16Input.toUtf8(in));
    spool = new BodySpool(spoolDirectory);
  }

  /** Reads what {@link RecordWriter#toBytes} wrote, which has no streamed field. */
  public static Fields parse(Bytes line) throws IOException {
    try (RecordReader reader =
        new RecordReader(new ByteArrayInputStream(line.toArray()), Path.of(""))) {
      return reader.next().orElseThrow();
    }
  }

  /** The number of the line that was read last. */
  public long line() {
    return lines.number();
  }

  /** The next record, after any blank lines; empty at the end of the input. */
  public Optional<Fields> next() throws IOException {
    while (lines.nextLine()) {
      try (JsonParser json = JSON.createParser(lines)) {
        if (json.nextToken() != null) {
          return Optional.of(record(json));
        }
      } catch (JsonProcessingException e) {
        throw invalid(e.getOriginalMessage(), e);
      } catch (CharConversionException e) {
        throw invalid("Invalid UTF-8", e);
      }
    }
    return Optional.empty();
  }

  private IllegalArgumentException invalid(String problem, IOException cause) {
    String message;
    if (problem.contains("UTF-8") && !lines.isCutOff()) {
      message = "The line is not valid UTF-8. Save the file as UTF-8.";
    } else if (lines.isCutOff() && problem.contains("end-of-input")) {
      message = "The input is truncated: it ends in the middle of a record.";
    } else if (problem.contains("end-of-input")) {
      message =
          "The line ends in the middle of a record. Write each record on one line, as 'jq -c' does.";
    } else {
      message =
          "Invalid JSON: "
              + problem.replaceFirst("(?: \\((?:for|start marker|not recognized) |: enable ).*", "")
              + ".";
    }
    return new IllegalArgumentException(message, cause);
  }

  private Fields record(JsonParser json) throws IOException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw new IllegalArgumentException(
          "Expected a JSON object. Write one object per line, without an enclosing array.");
    }
    values = 0;
    Fields record = new Fields(object(json, true));
    if (json.nextToken() != null) {
      throw new IllegalArgumentException("Text follows the record. Write one object per line.");
    }
    return record;
  }

  private Map<String, Object> object(JsonParser json, boolean top) throws IOException {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      if (fields.containsKey(name)) {
        throw new IllegalArgumentException("The field " + Fields.quote(name) + " appears twice.");
      }
      boolean streamed = json.nextToken() == JsonToken.VALUE_STRING && top && name.equals(STREAMED);
      fields.put(name, streamed ? streamed(json) : value(json));
    }
    return fields;
  }

  private RawBody streamed(JsonParser json) throws IOException {
    spool.reset();
    lines.count(false);
    try {
      json.readBinaryValue(spool);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "\"" + STREAMED + "\" is not valid Base64: " + e.getMessage(), e);
    }
    lines.count(true);
    return spool.finish();
  }

  private Object value(JsonParser json) throws IOException {
    if (++values > MAX_VALUES) {
      throw new IllegalArgumentException(
          "The line has more than %d values. Put a large body into \"%s\"."
              .formatted(MAX_VALUES, STREAMED));
    }
    if (json.getParsingContext().getNestingDepth() > MAX_JSON_DEPTH) {
      throw new IllegalArgumentException(TypedValues.TOO_DEEP);
    }
    return switch (json.currentToken()) {
      case START_OBJECT -> object(json, false);
      case START_ARRAY -> array(json);
      case VALUE_STRING -> json.getText();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> json.getDecimalValue();
      case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
      default -> null;
    };
  }

  private List<Object> array(JsonParser json) throws IOException {
    List<Object> elements = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(json));
    }
    return elements;
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
