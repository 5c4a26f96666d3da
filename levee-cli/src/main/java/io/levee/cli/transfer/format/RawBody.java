package io.levee.cli.transfer.format;

import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Bytes that may be too large for the heap. */
public interface RawBody {

  /** A body above this size is streamed, and never decoded. */
  int INLINE_BYTES = 1 << 20;

  long size();

  InputStream open() throws IOException;

  default byte[] readAll() throws IOException {
    byte[] bytes = new byte[Math.toIntExact(size())];
    try (DataInputStream in = new DataInputStream(open())) {
      in.readFully(bytes);
    }
    return bytes;
  }

  static RawBody of(Bytes bytes) {
    return new RawBody() {
      @Override
      public long size() {
        return bytes.size();
      }

      @Override
      public InputStream open() {
        return new ByteArrayInputStream(bytes.toArray());
      }

      @Override
      public byte[] readAll() {
        return bytes.toArray();
      }
    };
  }
}
