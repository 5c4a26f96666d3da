package io.levee.compatibility.pin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class BreaksTest {
  private static final Breaks SAMPLE =
      new Breaks(
          """
          # A comment
          Replace `--old` by `--new`
            commands.txt: levee stats --old with a value
          Set `added`
          Set `earlier`
          """);

  @Test
  void everyBreakHasItsStepInTheChangelog() throws IOException {
    String changelog = Files.readString(Path.of("../../CHANGELOG.md"));
    assertThat(Breaks.listed().stepsMissingFrom(changelog, "3.0.0"))
        .as("Steps of breaks.txt that CHANGELOG.md lacks under 3.0.0, Breaks")
        .isEmpty();
  }

  @Test
  void aStepCountsOnlyAmongTheBreaksOfItsRelease() {
    String changelog =
        """
        ## 2.0.0 - unreleased
        ### Breaks
        - Replace `--old`
          by `--new`.
        ### Added
        - Set `added`.
        ## 1.2.0
        ### Breaks
        - Set `earlier`.
        """;
    assertThat(SAMPLE.stepsMissingFrom(changelog, "2.0.0"))
        .containsExactly("Set `added`", "Set `earlier`");
  }

  @Test
  void onlyTheListedPinsMayBreakAndTheyMust() {
    String listed = "levee stats --old with a value";
    SAMPLE.assertExactly("commands.txt", List.of(listed));
    SAMPLE.assertExactly("jmx.txt", List.of());

    assertThatThrownBy(() -> SAMPLE.assertExactly("commands.txt", List.of(listed, "another")))
        .hasMessageContaining("another");
    assertThatThrownBy(() -> SAMPLE.assertExactly("jmx.txt", List.of(listed)))
        .hasMessageContaining(listed);
    assertThatThrownBy(() -> SAMPLE.assertExactly("commands.txt", List.of()))
        .hasMessageContaining(listed);
  }
}
