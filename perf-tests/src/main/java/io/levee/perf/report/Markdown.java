package io.levee.perf.report;

import io.levee.perf.report.Block.Drawing;
import io.levee.perf.report.Block.Grid;
import io.levee.perf.report.Block.Heading;
import io.levee.perf.report.Block.Text;
import io.levee.perf.result.Run;
import java.util.List;

/** A report as Markdown: all its tables, for a repository. */
public final class Markdown {

  private Markdown() {}

  /** Returns the report on these runs, which names {@code command} as its source. */
  public static String of(List<Run> runs, String command) {
    StringBuilder text = new StringBuilder("<!-- Written by: " + command + " -->\n");
    for (Block block : Contents.of(runs)) {
      write(block, text);
    }
    return text.toString();
  }

  private static void write(Block block, StringBuilder text) {
    if (block instanceof Heading heading) {
      text.append('\n').append("#".repeat(heading.level())).append(' ');
      text.append(heading.text()).append('\n');
    } else if (block instanceof Text paragraph) {
      text.append('\n').append(paragraph.text()).append('\n');
    } else if (block instanceof Grid grid) {
      text.append("\n").append(grid.title()).append(":\n\n").append(Tables.table(grid.rows()));
    } else if (!(block instanceof Drawing)) {
      throw new IllegalStateException("unknown: " + block);
    }
  }
}
