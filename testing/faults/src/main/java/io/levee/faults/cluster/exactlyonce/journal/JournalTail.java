package io.levee.faults.cluster.exactlyonce.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads a journal while other processes append to it. Not thread-safe. */
public final class JournalTail implements AutoCloseable {

  private final InputStream in;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  /** Starts at the beginning of {@code file}. */
  public JournalTail(Path file) throws IOException {
    in = new FileInputStream(file.toFile());
  }

  /** Returns the entries that were completed since the last call. */
  public List<Entry> read() {
    List<Entry> entries = new ArrayList<>();
    try {
      for (byte next : in.readNBytes(in.available())) {
        if (next == '\n') {
          entries.add(Entry.parse(line.toString(UTF_8)));
          line.reset();
        } else {
          line.write(next);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the journal", e);
    }
    return entries;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
