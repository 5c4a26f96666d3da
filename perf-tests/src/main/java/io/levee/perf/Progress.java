package io.levee.perf;

import io.levee.perf.contest.Contest;
import io.levee.perf.report.Tables;
import io.levee.perf.result.Result;
import io.levee.perf.result.Setting;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/** Shows a contest's progress, and each result as soon as it is available. */
final class Progress implements Contest.Observer, AutoCloseable {

  private static final int COLUMNS = 100;

  private final ProgressBar bar;

  /** The bar goes to standard error, and the results to standard output. */
  Progress(int turns) {
    bar = bar(turns).setUpdateIntervalMillis(1_000).build();
  }

  static ProgressBarBuilder bar(long steps) {
    return new ProgressBarBuilder()
        .setInitialMax(steps)
        .setStyle(ProgressBarStyle.ASCII)
        .setConsumer(new ConsoleProgressBarConsumer(System.err, COLUMNS));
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
    System.out.println();
    System.out.println(Tables.contestants(result));
  }

  @Override
  public void note(String text) {
    System.out.printf("%n%s%n", text);
  }

  @Override
  public void close() {
    bar.close();
  }
}
