package io.levee.faults.history;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A test with an empty history. */
public abstract class HistoryCase {
  @TempDir protected Path directory;
  @AutoClose protected History history;
  private int reported;

  @BeforeEach
  protected final void openHistory() throws IOException {
    history = new History(directory.resolve("history.txt"));
  }

  /** Returns the kinds of the findings since the last call. */
  protected final String findings() {
    List<Entry> entries = history.entries(reported);
    reported += entries.size();
    return entries.stream()
        .filter(entry -> entry.event() == Event.FINDING)
        .map(Entry::subject)
        .collect(Collectors.joining(" "));
  }
}
