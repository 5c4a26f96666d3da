package io.levee.cli.browse;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.activemq.util.MarshallingSupport;
import org.fusesource.hawtbuf.UTF8Buffer;

/** Makes the values of properties, map messages and stream messages printable, within a budget. */
final class PrimitiveValues {

  /** A value is unmarshalled as a whole before it is cut, so more is read than is shown. */
  private static final int READ_BYTES = 8 << 20;

  private static final int NUMBER_BYTES = 8;

  private int budget;
  private boolean truncated;

  private PrimitiveValues(int budget) {
    this.budget = budget;
  }

  /** A property's value as a string, number, boolean, list or map. Bytes are written in hex. */
  static Object printable(Object value) throws IOException {
    return new PrimitiveValues(Integer.MAX_VALUE).convert(value);
  }

  static BodyView map(InputStream body, int limit) throws IOException {
    PrimitiveValues values = new PrimitiveValues(limit);
    Map<String, Object> map = new TreeMap<>();
    values.read(
        body,
        Integer.BYTES, // the number of entries
        in -> {
          String name = values.name(in);
          map.put(name, values.convert(unmarshal(in)));
        });
    return new BodyView("map", map, values.truncated);
  }

  static BodyView list(InputStream body, int limit) throws IOException {
    PrimitiveValues values = new PrimitiveValues(limit);
    List<Object> list = new ArrayList<>();
    values.read(body, 0, in -> list.add(values.convert(unmarshal(in))));
    return new BodyView("list", list, values.truncated);
  }

  private interface Element {
    void read(DataInputStream in) throws IOException;
  }

  private void read(InputStream body, int skip, Element element) throws IOException {
    byte[] bytes = body.readNBytes(Math.max(budget, READ_BYTES));
    boolean partial = body.read() >= 0;
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    in.skipBytes(skip);
    try {
      while (in.available() > 0 && budget > 0) {
        element.read(in);
      }
    } catch (EOFException e) {
      if (!partial) {
        throw e;
      }
    }
    truncated |= partial || in.available() > 0;
  }

  private String name(DataInputStream in) throws IOException {
    byte[] name = new byte[in.readUnsignedShort()];
    in.readFully(name);
    budget -= name.length;
    return (String)
        BodyView.text(new OpenWireStringReader(new ByteArrayInputStream(name)), name.length)
            .value();
  }

  /** The stream is in memory, so every failure means malformed content. */
  private static Object unmarshal(DataInputStream in) throws EOFException {
    try {
      return MarshallingSupport.unmarshalPrimitive(in);
    } catch (IOException | RuntimeException e) {
      throw (EOFException) new EOFException(e.getMessage()).initCause(e);
    }
  }

  private Object convert(Object value) throws IOException {
    int limit = Math.max(0, budget);
    if (value instanceof UTF8Buffer text) {
      InputStream in = new ByteArrayInputStream(text.data, text.offset, text.length);
      return spend(BodyView.text(new OpenWireStringReader(in), limit), text.length);
    }
    if (value instanceof byte[] bytes) {
      return spend(BodyView.bytes(new ByteArrayInputStream(bytes), limit, true), bytes.length);
    }
    if (value instanceof Map<?, ?> map) {
      Map<String, Object> converted = new LinkedHashMap<>();
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        converted.put(entry.getKey().toString(), convert(entry.getValue()));
      }
      return converted;
    }
    if (value instanceof List<?> list) {
      List<Object> converted = new ArrayList<>();
      for (Object element : list) {
        converted.add(convert(element));
      }
      return converted;
    }
    budget -= NUMBER_BYTES;
    return value;
  }

  private Object spend(BodyView shown, int bytes) {
    budget -= Math.max(1, bytes);
    truncated |= shown.truncated();
    return shown.value();
  }
}
