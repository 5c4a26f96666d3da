package io.levee.faults.xa;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * What the clients were told, kept outside of everything that is tested. A line that was written
 * survives the process; it need not survive the machine.
 */
final class Ledger implements AutoCloseable {

  /** The last word on an order. */
  enum Word {
    /** A transaction took it, and its outcome was not told. */
    BEGUN,
    COMMITTED,
    ROLLED_BACK
  }

  private final FileChannel file;

  private Ledger(FileChannel file) {
    this.file = file;
  }

  /** Opens it for more lines. */
  static Ledger open(Path path) throws IOException {
    return new Ledger(FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
  }

  /** Notes a word; threads may do it at the same time. */
  void note(Word word, long order) throws IOException {
    file.write(ByteBuffer.wrap((word + " " + order + "\n").getBytes(StandardCharsets.UTF_8)));
  }

  /** The last word on each order that was taken. */
  static Map<Long, Word> read(Path path) throws IOException {
    Map<Long, Word> last = new HashMap<>();
    for (String line : Files.readAllLines(path)) {
      String[] parts = line.split(" ", -1);
      last.put(Long.valueOf(parts[1]), Word.valueOf(parts[0]));
    }
    return last;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
