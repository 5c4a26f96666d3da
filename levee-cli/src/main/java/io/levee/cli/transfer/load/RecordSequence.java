package io.levee.cli.transfer.load;

import io.levee.cli.console.Plural;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.JsonLinesReader;
import io.levee.cli.transfer.format.RecordType;
import io.levee.cli.transfer.format.StorePlacement;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.format.Value;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the records of an import and checks that every header has its end record. */
public final class RecordSequence implements Closeable {

  /**
   * A record with its type, which was taken from its fields.
   *
   * @param exported whether it follows a header that {@code levee export} wrote
   */
  public record Line(long number, RecordType type, Fields fields, boolean exported) {}

  /** The times that an export can have in any range. A due time is checked where it is read. */
  private static final List<String> TIMES =
      List.of(
          "expiration",
          "timestamp",
          "storedAt",
          "deadLetteredAt",
          "scheduledAt",
          "appendedAt",
          "eventAt",
          "brokerInTime",
          "brokerOutTime",
          "arrival");

  private final JsonLinesReader reader;
  private final Totals totals;
  private StorePlacement layout = StorePlacement.BROKER;
  private long headerLine;
  private boolean exported;
  private long records;
  private boolean warnedOfSeconds;

  public RecordSequence(JsonLinesReader reader, Totals totals) {
    this.reader = reader;
    this.totals = totals;
  }

  /** The layout that the last header named. */
  StorePlacement layout() {
    return layout;
  }

  public Optional<Line> next() throws IOException {
    try {
      Optional<Fields> fields = reader.next();
      if (fields.isEmpty()) {
        requireEnded();
        return Optional.empty();
      }
      RecordType type =
          fields
              .get()
              .optional("type")
              .map(value -> value.constant(RecordType.class))
              .orElse(RecordType.MESSAGE);
      switch (type) {
        case HEADER -> header(fields.get());
        case END -> end(fields.get());
        default -> records++;
      }
      if (exported) {
        fields.get().peek("expiration").filter(Value::isInSeconds).ifPresent(this::warnOfSeconds);
      } else {
        TIMES.forEach(name -> fields.get().peek(name).ifPresent(Value::requireNoSeconds));
      }
      return Optional.of(new Line(reader.line(), type, fields.get(), exported));
    } catch (IllegalArgumentException e) {
      throw new InvalidLine(reader.line(), e);
    }
  }

  /** Not refused: a client can send such an expiration, so an export can have it. */
  private void warnOfSeconds(Value expiration) {
    if (!warnedOfSeconds) {
      totals.warn(
          "Line %d: %s Every message with such a time has expired."
              .formatted(reader.line(), expiration.secondsProblem()));
      warnedOfSeconds = true;
    }
  }

  private void header(Fields fields) {
    requireEnded();
    if (!RecordType.FORMAT.equals(fields.text("format"))) {
      throw new IllegalArgumentException(
          "The header's \"format\" must be \"" + RecordType.FORMAT + "\".");
    }
    long version = fields.required("version").count();
    if (version < RecordType.FIRST_VERSION || version > RecordType.VERSION) {
      throw new IllegalArgumentException(
          "The export has format version %d, but this release reads versions %d to %d. Use the release that wrote it."
              .formatted(version, RecordType.FIRST_VERSION, RecordType.VERSION));
    }
    exported = fields.time("exportedAt") != 0;
    layout =
        fields
            .optional("layout")
            .map(value -> value.constant(StorePlacement.class))
            .orElse(StorePlacement.BROKER);
    if (fields.flag("partial")) {
      totals.warn(
          "The input is a partial export: it has only the messages that its filters chose.");
    }
    fields.requireAllRead();
    headerLine = reader.line();
    records = 0;
  }

  private void end(Fields fields) {
    long written = fields.optional("records").map(Value::count).orElse(records);
    fields.requireAllRead();
    if (written != records) {
      totals.warn(
          "The input was filtered or edited: it has %s, and the export had %s."
              .formatted(Plural.of(records, "record"), Plural.of(written, "record")));
    }
    exported = false;
    headerLine = 0;
    records = 0;
  }

  private void requireEnded() {
    if (headerLine > 0) {
      throw new IllegalArgumentException(
          ("The export that starts on line %d is truncated: it has no end record. Export again,"
                  + " or delete line %d to use only this part.")
              .formatted(headerLine, headerLine));
    }
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
