package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.levee.shell.grammar.ShellLexer;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jline.reader.EOFError;
import org.jline.reader.Parser.ParseContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mistakes in scripts: quotes, missing semicolons, units and oversized statements. */
final class ScriptInputTest extends ShellCase {

  private static final String USE = "USE NAMESPACE shop; USE DATABASE orders;\n";

  private final StringWriter answers = new StringWriter();
  private final StringWriter errors = new StringWriter();

  @BeforeEach
  void defineTopic() {
    does("DEFINE TOPIC t;");
  }

  private boolean run(String script) {
    return run(new StringReader(USE + script));
  }

  private boolean run(Reader script) {
    return shell.run(script, true, true, new PrintWriter(answers), new PrintWriter(errors));
  }

  @Test
  void aStringMaySpanLines() {
    assertThat(run("CREATE t = {note:'one\ntwo; DROP TOPIC t;\n\tend'};\nnonsense;")).isFalse();

    assertThat(says("READ FROM t;")).contains("{'note':'one\\ntwo; DROP TOPIC t;\\n\\tend'}");
    assertThat(errors.toString()).startsWith("line 5: SyntaxError").hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE t = 'open;\nDROP TOPIC t;\n",
        "CREATE t = \"open;\nDROP TOPIC t;\\",
        "READ FROM `open;\nDROP TOPIC t;\n",
        "READ FROM `a\n; DROP TOPIC t;`;",
        "CREATE t = 'open;\nCREATE t = '; DROP TOPIC t;';\n",
        "CREATE t = 'it's\n;\nDROP TOPIC t; fine';",
        "CREAT t = 'the boys' toys; DROP TOPIC t; fine';",
        "CREATE t = 'path\\'; CREATE t = 'a; DROP TOPIC t;';"
      })
  void nothingRunsAfterBrokenQuotes(String script) {
    assertThat(run(script)).isFalse();

    assertThat(errors.toString()).startsWith("line ").contains("Nothing after it was run.");
    assertThat(reads("READ FROM t;")).isEmpty();
  }

  @Test
  void aStringThatLooksLikeStatementsMayBeFollowedByACommentOrTheEnd() {
    assertThat(run("CREATE t = 'a;\nb'; -- one\nCREATE t = 'a;\nb'; \r\nCREATE t = 'a;\nb';"))
        .isTrue();
    assertThat(reads("READ FROM t;")).isEqualTo("1 2 3");
  }

  @Test
  void anUnclosedQuoteIsReportedWhereItOpens() {
    run("CREATE t =\n'open;\n\n");
    assertThat(errors.toString()).startsWith("line 3: SyntaxError: The quote ' is never closed.");
  }

  @Test
  void aSyntaxErrorBesideASoundStringDoesNotStopTheScript() {
    assertThat(run("CREAT t = 'a; b'; CREATE t = 'c';")).isFalse();
    assertThat(reads("READ FROM t;")).isEqualTo("1");
  }

  @Test
  void aTerminalWaitsForTheClosingQuote() {
    assertThatExceptionOfType(EOFError.class)
        .isThrownBy(
            () -> new TypedLine.Parser().parse("CREATE t = 'a;", 14, ParseContext.ACCEPT_LINE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"CREATE t = 1\n", "CREATE t = 1 -- done\r\n", "CREATE t = 1; READ FROM t"})
  void theLastStatementNeedsNoSemicolon(String script) {
    assertThat(run(script)).isTrue();
    assertThat(reads("READ FROM t;")).isEqualTo("1");
  }

  @Test
  void ifExistsMayPrecedeTheName() {
    for (String what :
        Arrays.asList(
            "NAMESPACE IF EXISTS x",
            "DATABASE IF EXISTS x",
            "COLLECTION IF EXISTS x",
            "TOPIC IF EXISTS x",
            "TOPIC CONSUMER IF EXISTS x",
            "GROUP IF EXISTS 'x' ON TOPIC t",
            "CONSUMER IF EXISTS 'x' ON TOPIC t")) {
      assertThat(says("DROP " + what + ";")).as(what).isEqualTo("{'dropped':false}");
    }
    assertThat(says("DROP TOPIC IF EXISTS t;")).isEqualTo("{'dropped':true}");
  }

  @ParameterizedTest
  @CsvSource({
    "1gb, 1073741824",
    "1.5 GiB, 1610612736",
    "1 G, 1073741824",
    "2M, 2097152",
    "1e3, 1000"
  })
  void sizesHaveUnits(String size, long bytes) {
    assertThat(run("DEFINE TOPIC x RETAIN BYTES " + size + " MAX BYTES 0.5kb;")).isTrue();

    assertThat(store.topics().get("shop/orders/x").info().options())
        .returns(bytes, options -> options.retainBytes())
        .returns(512, options -> options.maxMessageBytes());
    assertThat(errors.toString()).isEmpty();
  }

  @Test
  void aCapitalMIsAMinuteAndWarns() {
    assertThat(run("DEFINE TOPIC x RETAIN 1m;\nDEFINE TOPIC y RETAIN 1M;")).isTrue();

    assertThat(errors.toString()).startsWith("line 3: Warning: 1M means 1 minute,").hasLineCount(1);
    assertThat(store.topics().get("shop/orders/y").info().options().retainMillis())
        .isEqualTo(60_000);
  }

  @Test
  void transactionsTakeTheSqlForms() {
    does("BEGIN TRANSACTION; CREATE t = 1; ROLLBACK; BEGIN; CREATE t = 2; COMMIT TRANSACTION;");
    assertThat(says("READ FROM t;")).contains("'position':1,'value':2").doesNotContain("'value':1");
  }

  @Test
  void newKeywordsRemainNames() {
    does("DEFINE TOPIC help; CREATE help:gb = {uuid: 1, transaction: 2, rollback: 3, b: 4};");
    assertThat(says("READ FROM help;"))
        .contains("'gb'", "{'uuid':1,'transaction':2,'rollback':3,'b':4}");
  }

  @Test
  void helpNamesEveryKeywordAndFiltersByOne() {
    String help = says("HELP;");
    IntStream.rangeClosed(1, ShellLexer.VOCABULARY.getMaxTokenType())
        .mapToObj(ShellLexer.VOCABULARY::getLiteralName)
        .filter(literal -> literal != null && literal.matches("'[A-Z]+'"))
        .forEach(literal -> assertThat(help).contains(literal.replace("'", "")));
    assertThat(says("help select;"))
        .isEqualTo("{'help':['SELECT * FROM c[:'identity'] [LIMIT n]']}");
    assertThat(says("HELP me_please;")).isEqualTo("WrongOption");
  }

  @Test
  void uuidsAndBytesAreDeduplicationKeys() {
    does(
        """
        DEFINE TOPIC d DEDUPLICATE 5m ON id;
        CREATE d = {id: UUID '123E4567-E89B-12D3-A456-426614174000'};
        CREATE d = {id: uuid '123e4567-e89b-12d3-a456-426614174000'};
        CREATE d = {id: BYTES '00FF'};
        CREATE d = {id: {base64: 'AP8'}};
        CREATE d = {id: 'AP8='};
        """);

    assertThat(reads("READ FROM d;")).isEqualTo("1 2 3");
    assertThat(says("READ FROM d;"))
        .contains("{'id':'123e4567-e89b-12d3-a456-426614174000'}", "{'id':{'base64':'AP8='}}");
    assertThat(says("CREATE d = {id: UUID '1-2-3-4-5'};")).isEqualTo("WrongOption");
    assertThat(says("CREATE d = {id: BYTES 'f'};")).isEqualTo("WrongOption");
    assertThat(says("CREATE d = {id: {base64: '?'}};")).isEqualTo("DeduplicationKey");
  }

  @Test
  void selectOnALogTopicPointsToRead() {
    run("SELECT * FROM t;");
    assertThat(errors.toString()).contains("shop/orders/t is a log topic", "Use READ FROM.");
  }

  @Test
  void anErrorQuotesLittleOfTheInputAndEscapesIt() {
    run("'\033[2J" + "x".repeat(1_000) + "';");
    assertThat(errors.toString())
        .contains("\\u001b[2J")
        .doesNotContain("\033")
        .hasSizeLessThan(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '#',
      value = {"CREATE t = '|x|8,000,000 characters", "CREATE t = [|1,|200,000 words"})
  @Tag("slow")
  void anEndlessStatementIsRefusedWithItsLine(String start, String repeated, String limit) {
    String prefix = USE + "BEGIN; CREATE t = 1;\n\n" + start + "\n";
    Reader endless =
        new Reader() {
          private int position;

          @Override
          public int read(char[] buffer, int offset, int length) {
            int at = position++;
            buffer[offset] =
                at < prefix.length() ? prefix.charAt(at) : repeated.charAt(at % repeated.length());
            return 1;
          }

          @Override
          public void close() {}
        };

    assertThat(run(endless)).isFalse();
    assertThat(errors.toString())
        .startsWith("line 4: StatementTooLarge: The statement has more than " + limit);
    assertThat(reads("READ FROM t;")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ FROM t LIMIT %s;", "DEFINE TOPIC t RETAIN BYTES %skb;"})
  void aLongNumberIsRefusedWithoutBeingParsedOrRepeated(String statement) {
    assertThatExceptionOfType(ShellException.class)
        .isThrownBy(() -> does(statement.formatted("9".repeat(10_000))))
        .withMessageContaining("at most 100 characters")
        .satisfies(e -> assertThat(e.getMessage()).hasSizeLessThan(200));
  }
}
