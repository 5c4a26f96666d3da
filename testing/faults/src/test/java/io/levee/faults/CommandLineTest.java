package io.levee.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CommandLineTest {

  @Test
  void readsBothOptionFormsFlagsAndOperands() {
    String words = "--keep kill=2 --seed -7 --jvm=-Da=b --jvm --add-opens=c --jobs 1 --jobs=3 all";
    CommandLine line = new CommandLine(List.of(words.split(" ", -1)), Set.of("--keep"));

    assertThat(line.flag("--keep")).isTrue();
    assertThat(line.seed()).isEqualTo(-7);
    assertThat(line.values("--jvm")).containsExactly("-Da=b", "--add-opens=c");
    assertThat(line.number("--jobs", 1)).contains(3);
    assertThat(line.value("--index")).isEmpty();
    assertThat(line.operands()).containsExactly("kill=2", "all");
    line.requireNoMore(2);
  }
}
