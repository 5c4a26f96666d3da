package io.levee.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.archive.ArchiveOptions;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The archive options of {@code levee broker}. */
final class ArchiveArgumentsTest {

  private static Optional<ArchiveOptions> parse(String arguments) {
    CommandLine command = new CommandLine(new BrokerCommand());
    command.parseArgs(arguments.split(" ", -1));
    return ((ArchiveArguments) command.getMixins().get("archive")).options();
  }

  @ParameterizedTest
  @CsvSource({"90s, 90000", "30m, 1800000", "12H, 43200000", "2d, 172800000"})
  void theOptionsBecomeTheArchives(String age, long millis) {
    assertThat(
            parse(
                "--archive=a --archive-limit=2gb --archive-backlog=8mb --archive-retention=" + age))
        .contains(new ArchiveOptions(Path.of("a").toAbsolutePath(), millis, 2L << 30, 8 << 20));
  }

  @ParameterizedTest
  @CsvSource({
    "--archive-limit=1gb, --archive-limit needs --archive",
    "--archive=, --archive needs a directory",
    "--archive=a --archive-retention=7, is not an age such as",
    "--archive=a --archive-retention=99999999999d, one second to 100 years",
    "--archive=a --archive-retention=999999999999999999d, is not an age such as",
    "--archive=a --archive-backlog=1kb, at least 1 MiB"
  })
  void badOptionsAreRefused(String arguments, String message) {
    assertThatThrownBy(() -> parse(arguments))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining(message);
  }
}
