package io.levee.cli.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * The file {@code FILE.sent} of {@code resend}. It has a line of text for each destination: the
 * input's CRC32C, its first line that the broker has not confirmed, and a hash of the destination.
 * A line without that hash applies to every destination. The file is locked while it is open.
 */
final class SentLines implements Closeable {

  final Path path;

  private final String checksum;
  private final String suffix;
  private final FileChannel channel;
  private long ownOffset;

  SentLines(Path input, String destination) throws IOException {
    try (var in = new CheckedInputStream(Files.newInputStream(input), new CRC32C())) {
      in.transferTo(OutputStream.nullOutputStream());
      checksum = "%08x ".formatted(in.getChecksum().getValue());
    }
    path = input.resolveSibling(input.getFileName() + ".sent");
    suffix = " " + UUID.nameUUIDFromBytes(destination.getBytes(UTF_8));
    try {
      channel = FileChannel.open(path, CREATE, READ, WRITE);
    } catch (IOException e) {
      throw new IOException(
          ("Cannot record the progress in %s: %s. Copy the input to a writable directory, or add"
                  + " --again to send it without a record.")
              .formatted(path, e),
          e);
    }
    try {
      if (channel.tryLock() == null) {
        throw new IOException("Another 'levee resend' is sending " + input + ". Wait for its end.");
      }
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Returns 1 if nothing was sent to the destination. Call it before {@link #record}. */
  long nextLine() throws IOException {
    String text = new String(Channels.newInputStream(channel).readAllBytes(), US_ASCII);
    Matcher entry = Pattern.compile(checksum + "([0-9]{1,18})( [-0-9a-f]{36})?\\s*").matcher(text);
    long next = 1;
    ownOffset = text.length();
    for (int at = 0; at < text.length(); at = entry.end()) {
      if (!entry.region(at, text.length()).lookingAt()) {
        throw new IOException(
            path
                + " shows that an earlier file of this name was sent. If that held the same messages,"
                + " sending them again duplicates them. Otherwise rename the new file, or add --again.");
      }
      if (suffix.equals(entry.group(2))) {
        ownOffset = at;
      }
      if (entry.group(2) == null || suffix.equals(entry.group(2))) {
        next = Math.max(next, Long.parseLong(entry.group(1)));
      }
    }
    return next;
  }

  /** Overwrites in place, so that a kill leaves the old or the new line. */
  void record(long nextLine) {
    try {
      channel.write(
          ByteBuffer.wrap(
              String.format(Locale.ROOT, "%s%018d%s\n", checksum, nextLine, suffix)
                  .getBytes(US_ASCII)),
          ownOffset);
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
