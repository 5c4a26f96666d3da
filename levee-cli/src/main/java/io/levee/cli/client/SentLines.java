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
import java.util.BitSet;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * The file {@code FILE.sent} of {@code resend}. It has a line of text for each range of lines that
 * a broker has confirmed: the input's CRC32C, the line after the range, its first line, and hashes
 * of the destination and the URL. A line with only the first two starts at line 1, and applies to
 * every destination and URL. The file is locked while it is open.
 */
final class SentLines implements Closeable {

  private static final String RANGE =
      "0*([0-9]{1,9})(?: ([0-9]{1,9}) ([-0-9a-f]{36}) ([-0-9a-f]{36}))?\\s+";

  final Path path;

  private final String checksum;
  private final String destination;
  private final String url;
  private final FileChannel channel;
  private final BitSet earlier = new BitSet();
  private final BitSet otherUrls = new BitSet();

  private final BitSet current = new BitSet();

  /** The first line of this run's last recorded range, whose text is at {@link #offset}. */
  private int lastRange;

  private long offset;

  SentLines(Path input, String destination, String url) throws IOException {
    try (var in = new CheckedInputStream(Files.newInputStream(input), new CRC32C())) {
      in.transferTo(OutputStream.nullOutputStream());
      checksum = "%08x ".formatted(in.getChecksum().getValue());
    }
    path = input.resolveSibling(input.getFileName() + ".sent");
    this.destination = hash(destination);
    this.url = hash(url);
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
      read();
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static String hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
  }

  private void read() throws IOException {
    String text = new String(Channels.newInputStream(channel).readAllBytes(), US_ASCII);
    Matcher entry = Pattern.compile(checksum + RANGE).matcher(text);
    offset = text.length();
    for (int at = 0; at < text.length(); at = entry.end()) {
      if (!entry.region(at, text.length()).lookingAt()) {
        throw new IOException(
            path
                + " shows that an earlier file of this name was sent. If that held the same messages,"
                + " sending them again duplicates them. Otherwise rename the new file, or add --again.");
      }
      int end = Integer.parseInt(entry.group(1));
      if (entry.group(2) == null) {
        earlier.set(1, end);
      } else if (destination.equals(entry.group(3))) {
        (url.equals(entry.group(4)) ? earlier : otherUrls)
            .set(Integer.parseInt(entry.group(2)), end);
      }
    }
  }

  /** Returns whether an earlier run has sent this line to the destination, with the same URL. */
  boolean has(long line) {
    return earlier.get(Math.toIntExact(line));
  }

  boolean hasAnyFrom(int line) {
    return earlier.length() > line;
  }

  /** Returns the last line that went to the destination with another URL, or -1. */
  int lastWithAnotherUrl() {
    return otherUrls.length() - 1;
  }

  /** Notes a line for the next {@link #record}. */
  void sending(long line) {
    current.set(Math.toIntExact(line));
  }

  /** Extends the last range in place, with one write, so that a kill leaves the old or the new. */
  void record() {
    StringBuilder text = new StringBuilder();
    int last = 0;
    for (int from = current.nextSetBit(lastRange);
        from >= 0;
        from = current.nextSetBit(current.nextClearBit(from))) {
      lastRange = from;
      last = text.length();
      text.append(
          String.format(
              Locale.ROOT,
              "%s%09d %d %s %s\n",
              checksum,
              current.nextClearBit(from),
              from,
              destination,
              url));
    }
    try {
      channel.write(ByteBuffer.wrap(text.toString().getBytes(US_ASCII)), offset);
      offset += last;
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
