package io.levee.cli.transfer.format;

import io.levee.cli.message.RawBody;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.store.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/** Holds the streamed field of the current line: in memory if it is small, else in a file. */
final class BodySpool extends OutputStream {

  private final Path file;
  private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
  private FileChannel channel;
  private long size;

  BodySpool(Path directory) {
    file = directory.resolve(".levee-import-" + UUID.randomUUID());
  }

  void reset() throws IOException {
    pending.reset();
    size = 0;
    if (channel != null) {
      channel.truncate(0);
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    pending.write(bytes, offset, length);
    size += length;
    if (pending.size() > RawBody.INLINE_BYTES) {
      spill();
    }
  }

  private void spill() throws IOException {
    if (channel == null) {
      channel =
          FileChannel.open(
              PrivateFiles.createFile(file),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    pending.writeTo(Channels.newOutputStream(channel));
    pending.reset();
  }

  /** What was written. A large body is valid until the next {@link #reset}. */
  RawBody finish() throws IOException {
    if (size <= RawBody.INLINE_BYTES) {
      return RawBody.of(Bytes.wrap(pending.toByteArray()));
    }
    spill();
    return new RawBody() {
      @Override
      public long size() {
        return size;
      }

      @Override
      public InputStream open() throws IOException {
        return new FilterInputStream(Channels.newInputStream(channel.position(0))) {
          @Override
          public void close() {
            // The channel is reused for the next body.
          }
        };
      }
    };
  }

  @Override
  public void close() throws IOException {
    if (channel != null) {
      channel.close();
    }
  }
}
