package io.levee.perf;

import io.levee.perf.contest.Contest;
import io.levee.perf.report.Tables;
import io.levee.perf.result.Result;
import io.levee.perf.result.Setting;
import java.io.PrintStream;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/** Shows a contest's progress, and each result as soon as it is available. */
final class Progress implements Contest.Observer, AutoCloseable {

  private static final int COLUMNS = 100;

  private final ProgressBar bar;
  private final PrintStream out;

  /** The bar goes to standard error, and the results to standard output. */
  Progress(int turns) {
    this(turns, System.out);
  }

  private Progress(int turns, PrintStream out) {
    this.out = out;
    bar =
        new ProgressBarBuilder()
            .setInitialMax(turns)
            .setStyle(ProgressBarStyle.ASCII)
            .setConsumer(new ConsoleProgressBarConsumer(System.err, COLUMNS))
            .setUpdateIntervalMillis(1_000)
            .build();
  }

  /** Leaves standard output to the caller. */
  static Progress onStandardError(int turns) {
    return new Progress(turns, System.err);
  }

  @Override
  public void leftOut(String trial, String contestant, String why) {
    out.printf("%n%s: skipping %s: %s%n", trial, contestant, why);
  }

  @Override
  public void begins(String trial, Setting setting, String contestant) {
    bar.setExtraMessage(trial + " " + contestant);
  }

  @Override
  public void ended() {
    bar.step();
  }

  @Override
  public void result(Result result) {
    out.println();
    out.println(Tables.contestants(result));
  }

  @Override
  public void note(String text) {
    out.printf("%n%s%n", text);
  }

  @Override
  public void close() {
    bar.close();
  }
}
