package io.levee.faults.cluster.exactlyonce.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import javax.transaction.xa.XAException;

/**
 * Appends to the journal. Each entry is one unbuffered write, so it survives a kill of its process
 * and does not mix with the entries of other processes. Thread-safe.
 */
public final class Journal implements AutoCloseable {

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  /** Not a channel, which would close when Narayana interrupts a thread that is writing. */
  private final OutputStream out;

  /** Creates {@code file} if it is missing. */
  public Journal(Path file) throws IOException {
    out = new FileOutputStream(file.toFile(), true);
  }

  /** Appends an entry with the current time. */
  public void write(String source, String transaction, Event event, String detail) {
    String time = TIME.format(LocalTime.now(ZoneId.systemDefault()));
    Entry entry = new Entry(time, source, transaction, event, detail.replaceAll("\\R", " "));
    try {
      out.write((entry + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write the journal", e);
    }
  }

  /** Describes an exception with its causes and XA error codes. */
  public static String describe(Throwable error) {
    String code = error instanceof XAException xa ? " (XA error " + xa.errorCode + ")" : "";
    return error + code + (error.getCause() == null ? "" : " <- " + describe(error.getCause()));
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
