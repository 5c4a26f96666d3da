package io.levee.cli.message;

import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.function.Supplier;

/** Stored bytes that are read only on demand, because they may not fit into memory. */
public record Payload(long size, Supplier<InputStream> opener) {

  static Payload of(Bytes bytes) {
    return new Payload(bytes.size(), () -> new ByteArrayInputStream(bytes.toArray()));
  }

  public InputStream open() {
    return opener.get();
  }
}
