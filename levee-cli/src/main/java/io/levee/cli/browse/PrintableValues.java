package io.levee.cli.browse;

import io.levee.activemq.schema.RawProperties;
import io.levee.cli.message.OpenWireValues;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/** Reads typed values for people: within a budget of bytes, and with byte arrays in hex. */
final class PrintableValues extends OpenWireValues {

  static final int UNLIMITED = Integer.MAX_VALUE - 8;

  private static final int NUMBER_BYTES = 8;

  private long budget;
  private boolean truncated;

  private PrintableValues(InputStream content, int budget) {
    super(new BufferedInputStream(content));
    this.budget = budget;
  }

  /** Properties or a map body, sorted by name. */
  static Map<String, Object> whole(InputStream content) throws IOException {
    return new PrintableValues(content, UNLIMITED).sorted();
  }

  static BodyView mapView(InputStream body, int limit) throws IOException {
    PrintableValues values = new PrintableValues(body, limit);
    return new BodyView("map", values.sorted(), values.truncated);
  }

  static BodyView listView(InputStream body, int limit) throws IOException {
    PrintableValues values = new PrintableValues(body, limit);
    return new BodyView("list", values.stream(), values.truncated);
  }

  /** A map message without content has no entries. */
  private Map<String, Object> sorted() throws IOException {
    in.mark(1);
    boolean empty = in.read() < 0;
    in.reset();
    return empty ? Map.of() : new TreeMap<>(map());
  }

  @Override
  protected boolean wantsNext() {
    truncated |= budget <= 0;
    return budget > 0;
  }

  @Override
  protected Object scalar(Object value) {
    budget -= NUMBER_BYTES;
    return value;
  }

  @Override
  protected String name(int length) throws IOException {
    budget -= length;
    return RawProperties.text(take(length));
  }

  @Override
  protected String text(long length) throws IOException {
    int limit = spend(length);
    int needed = BodyView.bytesFor(limit);
    BodyView shown =
        BodyView.text(
            length > needed ? readText(in, needed) : RawProperties.text(take(length)), limit);
    truncated |= shown.truncated();
    return (String) shown.value();
  }

  @Override
  protected Object bytes(long length) throws IOException {
    int limit = spend(length);
    truncated |= length > limit;
    return HexFormat.of().formatHex(take(Math.min(length, limit)));
  }

  /** Returns the budget that there was. A value that is cut uses it up, so it is the last. */
  private int spend(long bytes) {
    int before = (int) Math.max(0, budget);
    budget -= Math.max(1, bytes);
    return before;
  }
}
