package io.levee.cli.transfer.load;

import io.levee.cli.message.RawBody;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.JmsFields;
import io.levee.cli.transfer.format.Totals;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.Bytes;
import java.io.IOException;

/** What the loaders of the record types share. */
record LoadContext(
    LevelDbMessageStore store,
    ImportBatch batch,
    UndoLog undo,
    Totals totals,
    JmsCodec codec,
    JmsFields jms) {

  private static final int MAX_VALUE_BYTES = 64 << 20;

  /** Reads a body that the store keeps as one value. */
  static Bytes value(RawBody body) throws IOException {
    requireValue(body);
    return Bytes.wrap(body.readAll());
  }

  static void requireValue(RawBody body) {
    if (body.size() > MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "The body has %d bytes, but this type of record holds at most %d MiB."
              .formatted(body.size(), MAX_VALUE_BYTES >> 20));
    }
  }
}
