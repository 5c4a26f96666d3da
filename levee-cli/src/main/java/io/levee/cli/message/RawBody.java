package io.levee.cli.message;

import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.DelayedJob;
import io.levee.store.Delays;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Bytes that may be too large for the heap. */
public interface RawBody {

  /** Export and import stream a body above this size, and do not decode it. */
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

  /** Streams the bytes into {@code store}, for a message that a later transaction enqueues. */
  default Content copyInto(MessageStore store) throws IOException {
    try (InputStream in = open();
        ContentWriter writer = store.newContent()) {
      byte[] buffer = new byte[256 << 10];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        writer.write(buffer, 0, count);
      }
      return writer.finish();
    }
  }

  /** The body of {@code message}. A large one is read only when it is opened. */
  static RawBody of(MessageStore store, StoredMessage message) {
    if (message.body().isPresent()) {
      return of(message.body().get());
    }
    return new RawBody() {
      @Override
      public long size() {
        return message.bodySize();
      }

      @Override
      public InputStream open() throws IOException {
        return store
            .openBody(message.position())
            .orElseThrow(() ->
                new IOException(
                    "The body of the message at " + message.position() + " is missing."));
      }
    };
  }

  /** The same for a delayed job of {@code queue}. */
  static RawBody of(Delays delays, Destination queue, DelayedJob job) {
    if (job.body().isPresent()) {
      return of(job.body().get());
    }
    return new RawBody() {
      @Override
      public long size() {
        return job.bodySize();
      }

      @Override
      public InputStream open() throws IOException {
        return delays
            .openBody(queue, job.key())
            .orElseThrow(
                () -> new IOException("The body of a delayed job of " + queue + " is missing."));
      }
    };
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
