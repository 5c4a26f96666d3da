package io.levee.faults.store.child;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Prints a child process's events, each with one system call so that a kill cannot tear it. */
public final class ChildOutput {

  /** Makes the child print with writev, so that errors injected at write do not hit its output. */
  public static final String WRITEV_PROPERTY = "levee.faults.writev";

  /** Keeps a line below PIPE_BUF, up to which a write to a pipe is atomic. */
  private static final int MAX_TEXT_CHARS = 1_300;

  private static final boolean WRITEV = Boolean.getBoolean(WRITEV_PROPERTY);
  private static final FileOutputStream OUT = new FileOutputStream(FileDescriptor.out);

  private ChildOutput() {}

  /** Turns the store's log and uncaught exceptions into events. */
  public static void install() {
    System.setErr(new PrintStream(new LogLines(), false, UTF_8));
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, e) -> {
          print(Event.Type.ERROR, "uncaught in " + thread.getName() + ": " + e);
          e.printStackTrace(System.err);
          if (thread.getName().equals("main")) {
            Runtime.getRuntime().halt(1);
          }
        });
  }

  public static void print(Event.Type type) {
    print(type, "");
  }

  public static synchronized void print(Event.Type type, String text) {
    String shortened = text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS));
    byte[] line = (type + " " + shortened.replace('\n', ' ') + "\n").getBytes(UTF_8);
    // An interrupted thread would close the channel.
    boolean interrupted = Thread.interrupted();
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

  private static final class LogLines extends OutputStream {
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    @Override
    public void write(int b) {
      if (b == '\n') {
        print(Event.Type.LOG, line.toString(UTF_8));
        line.reset();
      } else {
        line.write(b);
      }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      for (int i = 0; i < length; i++) {
        write(bytes[offset + i]);
      }
    }
  }
}
