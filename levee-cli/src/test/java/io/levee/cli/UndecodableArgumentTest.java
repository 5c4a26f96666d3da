package io.levee.cli;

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

    result.assertRefused(Exit.USAGE, "Cannot decode the argument 'gr??n'", "LC_ALL");
  }
}
