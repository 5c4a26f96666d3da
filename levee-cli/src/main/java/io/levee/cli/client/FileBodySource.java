package io.levee.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.cli.option.BodySizes;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads bodies from files or standard input, one at a time: each file, or each line. */
final class FileBodySource implements BodySource {

  static final Path STANDARD_INPUT = Path.of("-");

  private static final String BYTE_ORDER_MARK = "\ufeff";

  private final Iterator<Path> files;
  private final boolean lines;
  private final boolean binary;
  private Path file;
  private InputStream in;
  private long line;

  /** Checks the files first, so that a mistyped name sends nothing. */
  FileBodySource(List<Path> files, boolean lines, boolean binary) throws IOException {
    for (Path each : files) {
      if (!each.equals(STANDARD_INPUT)) {
        requireReadable(each);
      }
    }
    this.files = files.iterator();
    this.lines = lines;
    this.binary = binary;
  }

  private static void requireReadable(Path file) throws IOException {
    if (!Files.exists(file)) {
      throw new IOException(file + " does not exist");
    }
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory. Name the files in it.");
    }
    if (!Files.isReadable(file)) {
      throw new IOException("Cannot read " + file + ": permission denied");
    }
  }

  @Override
  public Optional<Message> next(Session session) throws IOException, JMSException {
    while (in != null || openNext()) {
      Optional<byte[]> body = lines ? readLine() : Optional.of(readAll());
      if (!lines || body.isEmpty()) {
        close();
      }
      if (body.isPresent()) {
        return Optional.of(message(session, body.get()));
      }
    }
    return Optional.empty();
  }

  private boolean openNext() throws IOException {
    if (!files.hasNext()) {
      return false;
    }
    file = files.next();
    line = 0;
    in =
        new BufferedInputStream(
            file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(file));
    return true;
  }

  private byte[] readAll() throws IOException {
    byte[] body = in.readNBytes(BodySizes.MAX_BYTES);
    if (in.read() >= 0) {
      throw tooLarge();
    }
    return body;
  }

  /** Reads up to LF or CRLF, which is not part of the body. */
  private Optional<byte[]> readLine() throws IOException {
    line++;
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    int next;
    while ((next = in.read()) >= 0 && next != '\n') {
      if (read.size() == BodySizes.MAX_BYTES) {
        throw tooLarge();
      }
      read.write(next);
    }
    byte[] body = read.toByteArray();
    if (body.length == 0) {
      return next < 0 ? Optional.empty() : Optional.of(body);
    }
    boolean crlf = next == '\n' && body[body.length - 1] == '\r';
    return Optional.of(crlf ? Arrays.copyOf(body, body.length - 1) : body);
  }

  private Message message(Session session, byte[] body) throws IOException, JMSException {
    if (binary) {
      return BodySource.bytesMessage(session, body);
    }
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
      boolean marked = line <= 1 && text.startsWith(BYTE_ORDER_MARK);
      return session.createTextMessage(marked ? text.substring(1) : text);
    } catch (CharacterCodingException e) {
      throw new IOException(
          describeInput() + " is not UTF-8 text. Use --bytes to send it unchanged.", e);
    }
  }

  private IOException tooLarge() {
    return new IOException(describeInput() + " exceeds the maximum body size of 64mb");
  }

  private String describeInput() {
    if (file.equals(STANDARD_INPUT)) {
      return lines ? "Line " + line + " of standard input" : "Standard input";
    }
    return lines ? "Line " + line + " of " + file : file.toString();
  }

  /** Closes the file being read. Standard input stays open. */
  @Override
  public void close() throws IOException {
    InputStream open = in;
    in = null;
    if (open != null && !file.equals(STANDARD_INPUT)) {
      open.close();
    }
  }
}
