package io.levee.activemq.migration;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Recognises a KahaDB or scheduler store that was only started and stopped, without opening it. */
final class BlankJournals {

  /** A record begins with its length and its type. */
  private static final int HEADER_BYTES = 5;

  private static final int COMMAND = 1;
  private static final int BATCH = 2;
  private static final int END = 0x2d714d61;

  /** The commands for a trace, the producer audit and the map of acknowledgements. */
  private static final Set<Integer> BOOKKEEPING = Set.of(0, 8, 9);

  private BlankJournals() {}

  /**
   * Whether the journals in {@code directory} hold only bookkeeping. Unreadable ones may hold more.
   */
  static boolean in(Path directory) throws IOException {
    for (Path journal : FormerDirectory.journals(directory)) {
      if (!Files.isRegularFile(journal) || !Files.isReadable(journal) || !isBlank(journal)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isBlank(Path journal) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(journal.toFile(), "r")) {
      for (long at = 0; at + HEADER_BYTES <= file.length(); ) {
        file.seek(at);
        int length = file.readInt();
        if (length == END || (length == 0 && at > 0)) {
          break;
        }
        int type = file.read();
        if (length < HEADER_BYTES
            || !(type == BATCH || (type == COMMAND && BOOKKEEPING.contains(file.read())))) {
          return false;
        }
        at += length;
      }
      return true;
    }
  }
}
