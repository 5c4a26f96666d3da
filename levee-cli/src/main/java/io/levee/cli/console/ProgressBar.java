package io.levee.cli.console;

import io.levee.store.PlainText;
import io.levee.store.ProgressListener;
import java.io.PrintWriter;
import java.util.Locale;

/** Shows what a {@link ProgressListener} receives. Work that ends quickly prints nothing. */
public final class ProgressBar implements ProgressListener, AutoCloseable {

  private record State(String phase, long done, long total) {}

  private final ProgressDisplay display;
  private volatile State state = new State("Starting", 0, 0);

  ProgressBar(PrintWriter out, boolean terminal) {
    display = new ProgressDisplay(out, terminal, this::text);
  }

  @Override
  public void progress(String phase, long done, long total) {
    state = new State(phase, done, total);
  }

  /** Prints a line above the bar. The caller escapes users' text. */
  public void println(String line) {
    display.println(line);
  }

  String text() {
    State now = state;
    String phase = PlainText.of(now.phase());
    if (now.total() <= 0) {
      return now.done() == 0 ? phase : String.format(Locale.ROOT, "%s: %,d", phase, now.done());
    }
    long percent = (long) (100.0 * Math.min(now.done(), now.total()) / now.total());
    return phase + " " + ProgressDisplay.bar(now.done(), now.total()) + " " + percent + "%";
  }

  @Override
  public void close() {
    display.close();
  }
}
