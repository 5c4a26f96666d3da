package io.levee.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.console.Exit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The JVM passes undecodable bytes as U+FFFD. The zip's tests cover real locales. */
final class UndecodableArgumentTest {

  @ParameterizedTest
  @MethodSource("io.levee.cli.CommandHelpTest#commands")
  void everyCommandRefusesItFirst(String command) {
    String line = command.substring("levee ".length()) + " gr\ufffd\ufffdn --no-such-option";
    Levee.Result result = Levee.run((Object[]) line.split(" ", -1));

    assertThat(result.status()).isEqualTo(Exit.USAGE);
    assertThat(result.err())
        .singleElement()
        .asString()
        .contains("Cannot decode the argument 'gr??n'", "LC_ALL");
  }
}
