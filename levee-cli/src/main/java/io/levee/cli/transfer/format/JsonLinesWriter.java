package io.levee.cli.transfer.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import io.levee.store.PlainText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes one JSON object per line, in a form that survives tools such as jq unchanged. */
public final class JsonLinesWriter {

  /** JSON tools hold numbers as doubles, which round larger integers. */
  private static final long EXACT_INTEGERS = 1L << 53;

  private static final JsonFactory JSON =
      new JsonFactoryBuilder()
          .characterEscapes(new ControlEscapes())
          .rootValueSeparator((String) null)
          .build();

  private final JsonGenerator json;
  private long records;

  public JsonLinesWriter(OutputStream out) throws IOException {
    json = JSON.createGenerator(out);
  }

  /** One record as a line of its own; {@link JsonLinesReader#parse} reads it. */
  public static Bytes toBytes(JsonObject record) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    JsonLinesWriter writer = new JsonLinesWriter(bytes);
    writer.write(record);
    writer.flush();
    return Bytes.wrap(bytes.toByteArray());
  }

  public void write(JsonObject record) throws IOException {
    value(record);
    json.writeRaw('\n');
    records++;
  }

  /** The number of records written so far. */
  public long records() {
    return records;
  }

  public void flush() throws IOException {
    json.flush();
  }

  private void value(Object value) throws IOException {
    switch (value) {
      case null -> json.writeNull();
      case String text -> text(text);
      case Boolean flag -> json.writeBoolean(flag);
      case Number number -> number(number);
      case Enum<?> constant -> json.writeString(Text.of(constant));
      case byte[] bytes -> json.writeBinary(bytes);
      case Bytes bytes -> {
        Optional<String> text = Text.readable(bytes);
        value(text.isPresent() ? text.get() : Map.of(Text.BASE64, bytes.toArray()));
      }
      case RawBody body -> {
        try (InputStream in = body.open()) {
          json.writeBinary(in, -1);
        }
      }
      case List<?> list -> {
        json.writeStartArray();
        for (Object element : list) {
          value(element);
        }
        json.writeEndArray();
      }
      case JsonObject object -> object(object.fields());
      default -> object((Map<?, ?>) value);
    }
  }

  private void object(Map<?, ?> fields) throws IOException {
    json.writeStartObject();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      json.writeFieldName((String) field.getKey());
      value(field.getValue());
    }
    json.writeEndObject();
  }

  private void text(String text) throws IOException {
    if (Text.isUnicode(text)) {
      json.writeString(text);
    } else {
      object(Map.of(Text.UTF16, Text.toUtf16(text)));
    }
  }

  private void number(Number number) throws IOException {
    String text = number.toString();
    boolean safe =
        (number instanceof Float || number instanceof Double)
            ? Double.isFinite(number.doubleValue()) && !text.equals("-0.0")
            : number.longValue() > -EXACT_INTEGERS && number.longValue() < EXACT_INTEGERS;
    if (safe) {
      json.writeNumber(text);
    } else {
      json.writeString(text);
    }
  }

  /** Also escapes what JSON allows in a string, but {@link PlainText} does not. */
  private static final class ControlEscapes extends CharacterEscapes {

    private static final long serialVersionUID = 1L;

    @Override
    public int[] getEscapeCodesForAscii() {
      int[] codes = standardAsciiEscapesForJSON();
      codes[0x7F] = ESCAPE_STANDARD;
      return codes;
    }

    @Override
    public SerializableString getEscapeSequence(int unit) {
      // Jackson escapes surrogates itself, and faster.
      return PlainText.isEscaped(unit) && !Character.isSurrogate((char) unit)
          ? new SerializedString(PlainText.of(Character.toString(unit)))
          : null;
    }
  }
}
