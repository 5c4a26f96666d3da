package io.levee.cli.transfer;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Standard output as a stream that fails when a write fails, which {@link PrintStream} hides. */
final class StandardOutput extends OutputStream {

  private static final Path DEVICE = Path.of("/dev/stdout");

  private final PrintStream out = System.out;

  /** Whether {@code file} is {@code -}, or the pipe, device or file that this stream writes to. */
  static boolean isNamedBy(Path file) throws IOException {
    return file.toString().equals("-")
        || (Files.exists(file) && Files.exists(DEVICE) && Files.isSameFile(file, DEVICE));
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
    if (out.checkError()) {
      throw new IOException(
          "Cannot write to standard output: the pipe was closed or the disk is full. The export is incomplete.");
    }
  }
}
