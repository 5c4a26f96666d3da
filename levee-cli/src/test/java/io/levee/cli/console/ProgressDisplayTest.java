package io.levee.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class ProgressDisplayTest {

  private final StringWriter printed = new StringWriter();

  @Test
  void theBarIsFullWhenAllIsDoneAndNeverFuller() {
    assertThat(ProgressDisplay.bar(0, 100)).isEqualTo("[" + ".".repeat(30) + "]");
    assertThat(ProgressDisplay.bar(50, 100)).isEqualTo("[" + "#".repeat(15) + ".".repeat(15) + "]");
    assertThat(ProgressDisplay.bar(101, 100)).isEqualTo("[" + "#".repeat(30) + "]");
  }

  @Test
  void onATerminalOneLineChangesAndIsTakenAwayInTheEnd() {
    try (ProgressDisplay progress =
        new ProgressDisplay(new PrintWriter(printed), true, () -> "half")) {
      await().until(() -> printed.toString().contains("half"));
      progress.println("news");
    }
    assertThat(printed.toString().replace("\r\u001b[K", "|"))
        .startsWith("|half")
        .contains("|news" + System.lineSeparator())
        .endsWith("|")
        .doesNotContain("half" + System.lineSeparator());
  }

  @Test
  void elsewhereNothingIsTakenBack() {
    try (ProgressDisplay progress =
        new ProgressDisplay(new PrintWriter(printed, true), false, () -> "half")) {
      progress.println("news");
    }
    assertThat(printed.toString()).isEqualTo("news" + System.lineSeparator());
  }
}
