package io.levee.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jline.reader.EOFError;
import org.jline.reader.Parser.ParseContext;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Completion and results in an interactive session. */
final class TerminalTest extends ShellCase {

  private final TypedLine.Parser parser = new TypedLine.Parser();

  @TempDir private Path home;

  /** Types at a terminal, and returns what it shows. */
  private String talk(String typed) throws IOException {
    ByteArrayInputStream keys = new ByteArrayInputStream(typed.getBytes(UTF_8));
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    try (Terminal terminal = new DumbTerminal("typed", Terminal.TYPE_DUMB, keys, shown, UTF_8)) {
      shell.talk(terminal, home.resolve("history"), true);
    }
    return shown.toString(UTF_8);
  }

  /** Returns the completions for the last word of {@code typed}. */
  private List<String> offers(String typed) {
    TypedLine line =
        parser.parse(typed, typed.codePointCount(0, typed.length()), ParseContext.COMPLETE);
    return new Completion(session)
        .offers(line.before())
        .filter(offer -> offer.regionMatches(true, 0, line.word(), 0, line.word().length()))
        .toList();
  }

  @Test
  void theWordsThatCanFollowAreOffered() {
    assertThat(offers("co")).containsExactly("COMMIT");
    assertThat(offers("DEFINE TOPIC ")).containsExactlyInAnyOrder("CONSUMER", "IF");
    assertThat(offers("DEFINE GROUP 'g' ON TOPIC t ACK ")).containsExactly("DEADLINE");
    assertThat(offers("BEGIN; USE ")).containsExactlyInAnyOrder("NAMESPACE", "DATABASE");
    assertThat(offers("DEFINE TOPIC t RETAIN 7")).isEmpty();
    assertThat(offers("nonsense ")).isEmpty();
  }

  @Test
  void theNamesThatThereAreAreOffered() {
    does("DEFINE TOPIC events; DEFINE COLLECTION invoices; READ FROM events FOR CONSUMER 'r';");
    does("CREATE events = 1; READ FROM events FOR CONSUMER 'billing';");
    assertThat(offers("READ FROM ")).containsExactly("events", "invoices");
    assertThat(offers("READ FROM ev")).containsExactly("events");
    assertThat(offers("READ FROM events FOR CONSUMER ")).contains("'billing'");
    assertThat(offers("USE NAMESPACE ")).containsExactly("shop");
    assertThat(offers("USE DATABASE o")).containsExactly("orders");
  }

  @Test
  void aLineWithoutASemicolonGoesOnInTheNext() {
    assertThat(parser.parse("READ FROM t;", 12, ParseContext.ACCEPT_LINE).line()).endsWith(";");
    assertThat(parser.parse(" ", 1, ParseContext.ACCEPT_LINE).words()).containsExactly("");
    assertThatExceptionOfType(EOFError.class)
        .isThrownBy(() -> parser.parse("BEGIN; READ FROM t", 18, ParseContext.ACCEPT_LINE));
  }

  @Test
  void aLineMayHaveAnyCharacters() throws IOException {
    does("DEFINE TOPIC t;");
    String typed =
        """
        USE NAMESPACE shop; USE DATABASE orders;
        CREATE t = '%1$s%1$s%1$s';
        READ FROM t; -- %1$s
        """
            .formatted("\uD83D\uDE00");
    String shown = talk(typed);
    String answer = "\"position\":1,\"value\":\"%1$s%1$s%1$s\"".formatted("\uD83D\uDE00");
    assertThat(shown).containsSubsequence(answer, answer);
    assertThat(offers("READ FROM t; -- \uD83D\uDC4D\nCO")).containsExactly("COMMIT");
  }

  @Test
  void aDropAsksFirst() throws IOException {
    does("DEFINE TOPIC kept; CREATE kept = 1; DEFINE TOPIC dropped;");
    String typed =
        "USE NAMESPACE shop; USE DATABASE orders;\nDROP TOPIC kept;\nno\ndrop topic dropped;\nyes\n";
    talk(typed);

    assertThat(reads("READ FROM kept;")).isEqualTo("1");
    assertThat(offers("READ FROM ")).containsExactly("kept");
  }

  @Test
  void whatIsTypedIsAnswered() throws IOException {
    String typed = "DEFINE NAMESPACE\n other; READ FROM t;\nUSE NAMESPACE other;\n";

    String shown = talk(typed);

    assertThat(shown)
        .contains("{\"defined\":true}", "NoSuchDatabase: ", "{\"using\":\"other\"}", "other> ");
    assertThat(home.resolve("history")).content().contains("USE NAMESPACE other;");
  }
}
