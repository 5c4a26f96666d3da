package io.levee.cli.edit;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.PlainText;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UndoTest {

  @ParameterizedTest
  @DisabledOnOs(OS.WINDOWS)
  @ValueSource(strings = {"a b", "it's", "$(echo x)`echo y`\\*\"", "two\nlines'", "\033[2Jé"})
  void aShellReadsThePrintedNameBack(String name) throws Exception {
    Process shell =
        new ProcessBuilder("bash", "-c", PlainText.of("printf %s " + PlainText.quote(name, false)))
            .start();
    assertThat(shell.getInputStream()).asString(StandardCharsets.UTF_8).isEqualTo(name);
    assertThat(shell.waitFor()).isZero();
  }

  @Test
  void windowsGetsNoNameThatCouldEndItsQuotes() {
    assertThat(PlainText.quote("C:\\my archive", true)).isEqualTo("\"C:\\my archive\"");
    assertThat(new String[] {"a\" & b", "%PATH%", "$(b)", "a\\", "a\nb", "a&b", "a|b", "a>b"})
        .allMatch(name -> PlainText.quote(name, true).equals("TYPE_THE_NAME_HERE"));
  }
}
