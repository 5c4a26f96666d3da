package io.levee.store;

import io.levee.store.StoreException.Code;

/** Reads a body that is not stored with its header into memory. */
final class Bodies {

  /** The largest array that every JVM can allocate. */
  private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  private Bodies() {}

  static Bytes read(MessageStore store, StoredMessage message) {
    if (message.bodySize() > MAX_BYTES) {
      throw new StoreException(
          Code.MESSAGE_TOO_LARGE,
          "Cannot read the %d-byte body at %s into one array. Stream it with openBody()."
              .formatted(message.bodySize(), message.position()));
    }
    byte[] body = new byte[(int) message.bodySize()];
    int offset = 0;
    while (offset < body.length) {
      Bytes chunk = store.readChunk(message.position(), offset).orElseThrow(() -> gone(message));
      chunk.copyTo(0, body, offset, chunk.size());
      offset += chunk.size();
    }
    return Bytes.wrap(body);
  }

  private static StoreException gone(StoredMessage message) {
    return new StoreException(
        Code.MESSAGE_GONE,
        ("Cannot read the body at %s: the message was removed or moved. Read the body before"
                + " you acknowledge the message.")
            .formatted(message.position()));
  }
}
