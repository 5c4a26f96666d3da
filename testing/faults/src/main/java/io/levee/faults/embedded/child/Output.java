package io.levee.faults.embedded.child;

import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** Prints the child's lines, each with one system call so that a kill cannot tear it. */
final class Output {

  static final String ENTRY = "@entry ";
  static final String DONE = "@done ";
  static final String FAILED = "@failed ";

  /** A writer's transaction has failed. */
  static final String REFUSED = "@refused ";

  /** A writer cannot go on before the next read. */
  static final String STOPPED = "@stopped ";

  /** The code of a failure that has no exception of the store among its causes. */
  static final String OTHER = "OTHER";

  /** A write to a pipe is atomic up to 4 KiB. */
  private static final int MAX_LINE_CHARS = 3_900;

  private static final boolean WRITEV = Boolean.getBoolean(StoreChild.WRITEV_PROPERTY);
  private static final FileOutputStream OUT = new FileOutputStream(FileDescriptor.out);

  /** A broker may wrap the store's exception in any other, but the embedded store may not. */
  static volatile boolean embedded;

  private Output() {}

  /** Keeps the log from splitting a line. */
  static void captureLog() {
    OutputStream lines =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void flush() {
            if (count > 0 && buf[count - 1] == '\n') {
              toString(StandardCharsets.UTF_8).lines().forEach(Output::print);
              reset();
            }
          }
        };
    System.setErr(new PrintStream(lines, true, StandardCharsets.UTF_8));
  }

  /** The time is taken under the lock, so the order of the entries is that of their times. */
  static synchronized void entry(String client, String subject, Event event, String detail) {
    print(ENTRY + new Entry(Instant.now(), client, subject, event, detail));
  }

  static void report(Finding finding, String detail) {
    entry("store", finding.name(), Event.FINDING, detail);
  }

  /** Begins with the store's error code. */
  static String describe(Exception failure) {
    if (failure instanceof Finding.Failure found) {
      report(found.finding(), found.getMessage());
    } else if (code(failure).equals(OTHER)) {
      failure.printStackTrace(System.err);
    }
    return code(failure) + " " + History.describe(failure);
  }

  static String code(Throwable failure) {
    if (failure instanceof StoreException refusal) {
      return refusal.code().name();
    }
    boolean leaked = embedded && failure instanceof RuntimeException;
    return leaked || failure.getCause() == null ? OTHER : code(failure.getCause());
  }

  static synchronized void print(String text) {
    String shortened = text.substring(0, Math.min(text.length(), MAX_LINE_CHARS));
    byte[] line = (shortened.replace('\n', ' ') + "\n").getBytes(StandardCharsets.UTF_8);
    boolean interrupted = Thread.interrupted(); // or the channel would close
    try {
      if (WRITEV) {
        OUT.getChannel().write(new ByteBuffer[] {ByteBuffer.wrap(line)});
      } else {
        OUT.write(line);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
