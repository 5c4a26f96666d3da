package io.levee.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.store.PlainText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

final class OutputTest {

  private static final String NAME = "a\033[2J\u009b\u202e\n\ud800é😀";

  @Command
  static final class Report implements Runnable {
    @Mixin private Output output;

    @Override
    public void run() {
      output.print(Map.of("name", NAME), out -> out.print(PlainText.of(NAME)));
    }
  }

  @Test
  void textEscapesControlCharactersAndKeepsLetters() {
    assertThat(run()).isEqualTo("a\\u001b[2J\\u009b\\u202e\\u000a\\ud800é😀");
  }

  @Test
  void jsonHasNoControlCharactersAndKeepsTheValue() throws IOException {
    String json = run("--json");

    assertThat(json).doesNotContain("\033", "\u009b", "\u202e");
    assertThat(new ObjectMapper().readTree(json).get("name").asText()).isEqualTo(NAME);
  }

  @Test
  void progressIsABarOnlyIfTheTotalIsKnown() {
    try (ProgressBar bar = new ProgressBar(new PrintWriter(new StringWriter()), false)) {
      bar.progress("Copying", 5, 10);
      assertThat(bar.text()).isEqualTo("Copying [###############...............] 50%");
      bar.progress("Reading", 12_000, 0);
      assertThat(bar.text()).isEqualTo("Reading: 12,000");
    }
  }

  private static String run(String... arguments) {
    StringWriter out = new StringWriter();
    assertThat(new CommandLine(new Report()).setOut(new PrintWriter(out)).execute(arguments))
        .isZero();
    return out.toString();
  }
}
