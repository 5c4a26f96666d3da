package io.levee.cli.transfer;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;

/** Standard output as a stream that fails when a write fails, which {@link PrintStream} hides. */
final class StandardOutput extends OutputStream {

  private final PrintStream out = System.out;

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
