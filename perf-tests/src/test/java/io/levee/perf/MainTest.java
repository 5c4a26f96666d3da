package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.testkit.process.Launcher;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MainTest {

  @ParameterizedTest
  @CsvSource({"compare, levee perf run --baseline", "xa-crashes, scripts/campaign xa-crashes"})
  void replacedSubcommandNamesItsReplacement(String subcommand, String replacement) {
    Launcher perf = Launcher.testJvm(List.of(), Main.class).arguments(subcommand);

    assertThatThrownBy(perf::run).hasMessageEndingWith("Use '" + replacement + "'.");
  }
}
