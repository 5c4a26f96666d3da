package io.levee.cli.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * The file {@code FILE.sent} of {@code resend --once}. It holds the input's CRC32C and its first
 * line that the broker has not confirmed, as text. It is locked while it is open.
 */
final class SentLines implements Closeable {

  final Path path;

  private final String checksum;
  private final FileChannel channel;

  SentLines(Path input) throws IOException {
    try (var in = new CheckedInputStream(Files.newInputStream(input), new CRC32C())) {
      in.transferTo(OutputStream.nullOutputStream());
      checksum = "%08x ".formatted(in.getChecksum().getValue());
    }
    path = input.resolveSibling(input.getFileName() + ".sent");
    channel = FileChannel.open(path, CREATE, READ, WRITE);
    try {
      if (channel.tryLock() == null) {
        throw new IOException("Another 'levee resend' is sending " + input + ". Wait for its end.");
      }
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Returns 1 if nothing was sent. */
  long nextLine() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(32);
    channel.read(bytes, 0);
    String text = new String(bytes.array(), 0, bytes.position(), US_ASCII).strip();
    if (text.isEmpty()) {
      return 1;
    }
    if (!text.matches(checksum + "[1-9][0-9]{0,17}")) {
      throw new IOException(
          path
              + " shows that an earlier file of this name was sent. If that held the same messages,"
              + " sending them again duplicates them. Otherwise rename the new file.");
    }
    return Long.parseLong(text.substring(checksum.length()));
  }

  /** Overwrites in place, so that a kill leaves the old or the new line. The number only grows. */
  void record(long nextLine) {
    try {
      channel.write(ByteBuffer.wrap((checksum + nextLine + "\n").getBytes(US_ASCII)), 0);
      channel.force(false);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + path + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
