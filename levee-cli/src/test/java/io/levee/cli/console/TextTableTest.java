package io.levee.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class TextTableTest {

  @Test
  void controlCharactersInANameAreEscapedAndCountTowardsTheWidth() {
    TextTable table = new TextTable("Queue", "Messages");
    table.add("a\033[31m\nb$1", 1_000);
    StringWriter text = new StringWriter();

    table.print(new PrintWriter(text));

    assertThat(text.toString().lines())
        .containsExactly("", "Queue                 Messages", "a\\u001b[31m\\u000ab$1     1,000");
  }
}
