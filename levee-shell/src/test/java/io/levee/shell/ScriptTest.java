package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Bytes;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A script gets one line per result, and errors name the line and the cause. */
final class ScriptTest extends ShellCase {

  private static final String USE = "USE NAMESPACE shop; USE DATABASE orders;\n";

  private final StringWriter answers = new StringWriter();
  private final StringWriter errors = new StringWriter();

  private boolean run(Reader script, boolean keepGoing) {
    return shell.run(
        script, true, keepGoing, new PrintWriter(answers, true), new PrintWriter(errors, true));
  }

  private String errorsOf(String script) {
    assertThat(run(new StringReader(USE + script), true)).isFalse();
    return errors.toString().stripTrailing();
  }

  @Test
  void aScriptStopsAtItsFirstError() {
    String script = USE + "DEFINE TOPIC t;\n\nREAD FROM\n  nothing;\nCREATE t = 1;";
    assertThat(run(new StringReader(script), false)).isFalse();
    assertThat(errors.toString()).startsWith("line 4: NotATopic: ");
    assertThat(answers.toString().lines()).hasSize(3);
    assertThat(reads("READ FROM t;")).isEmpty();
  }

  @Test
  void toldToItGoesOn() {
    String script = USE + "DEFINE TOPIC t; nonsense; READ FROM u; CREATE t = 1; -- and so on\n;;";
    assertThat(run(new StringReader(script), true)).isFalse();
    assertThat(errors.toString().lines()).hasSize(2);
    assertThat(reads("READ FROM t;")).isEqualTo("1");
  }

  @Test
  void aSyntaxErrorSaysWhatWasExpected() {
    assertThat(errorsOf("DEFINE TOPIC t\n  RETAINS 1d;"))
        .startsWith("line 3: SyntaxError: Unexpected 'RETAINS'");
  }

  @Test
  void fewWordsThatCouldFollowAreNamed() {
    assertThat(errorsOf("USE orders;"))
        .isEqualTo("line 2: SyntaxError: Unexpected 'orders'; expected: DATABASE, NAMESPACE");
  }

  @Test
  void aStatementWithoutItsEndIsNotComplete() {
    assertThat(errorsOf("READ"))
        .isEqualTo("line 2: SyntaxError: Incomplete statement; expected: FROM");
  }

  @Test
  void aStatementThatWasCutOffIsNotRun() {
    does("DEFINE TOPIC events; DEFINE TOPIC events_2023;");
    assertThat(errorsOf("DROP TOPIC events"))
        .startsWith("line 2: SyntaxError: Incomplete statement");
    assertThat(reads("READ FROM events;")).isEmpty();
  }

  @Test
  @Tag("slow")
  void aSelectionIsWholeHoweverLargeItsRecordsAre() {
    does("DEFINE COLLECTION c;");
    String kibibytes = "x".repeat(700 << 10);
    for (int id = 10; id < 30; id++) {
      does("CREATE c:%d = '%s';".formatted(id, kibibytes));
    }
    assertThat(says("SELECT * FROM c LIMIT 1000;").split("'identity'", -1)).hasSize(1 + 20);
    assertThat(says("SELECT * FROM c LIMIT 1000;")).doesNotContain("'more'");
    assertThat(says("SELECT * FROM c LIMIT 15;").split("'identity'", -1)).hasSize(1 + 15);
    assertThat(says("SELECT * FROM c LIMIT 15;")).endsWith("'more':true}");
  }

  @Test
  void aValueThatIsNoJsonIsReplacedAsAWholeOrNotAtAll() {
    store.collections().declare("its");
    store.transact(tx -> {
      tx.put("its", Bytes.utf8("k"), Bytes.fromHex("ff00"));
      return tx;
    });
    assertThat(says("UPDATE `its`:'k' SET a = 1;")).isEqualTo("WrongOption");
    assertThat(store.collections().get("its", Bytes.utf8("k"))).contains(Bytes.fromHex("ff00"));
    assertThat(says("UPDATE `its`:'k' = 1;")).contains("'value':1");
  }

  @Test
  void valuesThatAreNoneAreRefused() {
    does("DEFINE TOPIC t;");
    assertThat(
            errorsOf(
                    "CREATE t = { a: 1, a: 2 };\nCREATE t = { a: 'closed' ];\nCREATE t = { a: yes };\n"
                        + "CREATE t = 'a\\qb';\nCREATE t = %s;".formatted("[".repeat(100_000)))
                .lines()
                .map(line -> line.replaceFirst("Error: .*", "")))
        .containsExactly(
            "line 2: Syntax",
            "line 3: Syntax",
            "line 4: Syntax",
            "line 5: Syntax",
            "line 6: Syntax");
    assertThat(reads("READ FROM t;")).isEmpty();
  }

  @Test
  void theLimitOnNestingIsStated() {
    String deepest = "{a:".repeat(990) + 1 + "}".repeat(990);
    does("DEFINE TOPIC t; CREATE t = " + deepest + ";");

    assertThat(reads("READ FROM t;")).isEqualTo("1");
    assertThat(errorsOf("CREATE t = [" + deepest + "];")).contains("more than 990 levels");
  }

  @Test
  void namesAndValuesInOtherScriptsStayAsTheyAre() {
    does("DEFINE TOPIC größe; CREATE größe = { 'ключ': '\uD83D\uDE00 it\\'s', näme: 1e2 };");
    assertThat(says("READ FROM größe;")).contains("{'ключ':'\uD83D\uDE00 it's','näme':1E+2}");
  }

  @Test
  void wordsOfTheLanguageAreNamesToo() {
    does("define topic messages; create messages = { from: 1, to: 2, limit: null };");
    assertThat(says("read from messages;")).contains("{'from':1,'to':2,'limit':null}");
    does("DEFINE TOPIC consumer RETAIN 1d; DEFINE TOPIC s; DROP TOPIC consumer;");
  }

  @Test
  void whatIsNotTextIsRefused() {
    byte[] script =
        "DEFINE NAMESPACE a; DEFINE NAMESPACE \u00FF;".getBytes(StandardCharsets.ISO_8859_1);
    Reader reader =
        new InputStreamReader(
            new ByteArrayInputStream(script), StandardCharsets.UTF_8.newDecoder());
    assertThat(run(reader, true)).isFalse();
    assertThat(errors.toString()).contains("not valid UTF-8");
  }

  @Test
  void aScriptEndsWhenNobodyTakesItsAnswers() {
    does("DEFINE TOPIC t;");
    PrintWriter closed = new PrintWriter(answers);
    closed.close();
    Reader script = new StringReader(USE + "CREATE t = 1;");

    assertThat(shell.run(script, true, true, closed, new PrintWriter(errors))).isFalse();
    assertThat(errors.toString()).startsWith("line 1: Cannot write to the output");
    assertThat(reads("READ FROM t;")).isEmpty();
  }

  @Test
  void aTransactionThatIsNotEndedDoesNotHappen() {
    does("DEFINE TOPIC t;");
    assertThat(errorsOf("BEGIN; CREATE t = 1;")).startsWith("line 2: TransactionCancelled: ");
    assertThat(reads("READ FROM t;")).isEmpty();
  }

  @Test
  void aStatementIsAnsweredBeforeTheNextOneComes() throws Exception {
    PipedWriter script = new PipedWriter();
    try (PipedReader input = new PipedReader(script);
        PipedWriter answer = new PipedWriter();
        PipedReader output = new PipedReader(answer)) {
      CompletableFuture<Boolean> sound =
          CompletableFuture.supplyAsync(() -> {
            PrintWriter out = new PrintWriter(answer, true);
            return shell.run(input, true, false, out, out);
          });
      script.write("DEFINE NAMESPACE a;\n");
      script.flush();
      assertThat(new BufferedReader(output).readLine()).isEqualTo("{\"defined\":true}");
      script.close();
      assertThat(sound.get()).isTrue();
    }
  }

  @Test
  void topicsOfProgramsAreReadByTheirQuotedNames() {
    store
        .topics()
        .create("prices.eu", TopicOptions.KEEP_ALL)
        .append(TopicMessage.of(Bytes.utf8("no json")));
    store.topics().get("prices.eu").append(TopicMessage.of(Bytes.fromHex("ff00")));
    assertThat(says(new Session(shell, true), "READ FROM `prices.eu`;"))
        .isEqualTo(
            "{'messages':[{'position':1,'value':'no json'},"
                + "{'position':2,'value':{'base64':'/wA='}}]}");
    assertThat(says(new Session(shell, true), "READ FROM events;")).isEqualTo("NoSuchDatabase");
  }

  @Test
  void namespacesAndDatabasesAreDroppedWhenTheyAreEmpty() {
    assertThat(says("DEFINE NAMESPACE shop;")).isEqualTo("NamespaceExists");
    assertThat(says("DEFINE DATABASE IF NOT EXISTS orders;")).isEqualTo("{'defined':false}");
    assertThat(says("USE NAMESPACE none;")).isEqualTo("NoSuchNamespace");
    assertThat(says("USE DATABASE none;")).isEqualTo("NoSuchDatabase");
    does("DEFINE TOPIC t;");
    assertThat(says("DROP DATABASE orders;")).isEqualTo("NotEmpty");
    assertThat(says("DROP NAMESPACE shop;")).isEqualTo("NotEmpty");
    does("DROP TOPIC t; DROP DATABASE orders; DROP NAMESPACE shop;");
    assertThat(says("DROP NAMESPACE shop;")).isEqualTo("NoSuchNamespace");
    assertThat(says("DROP NAMESPACE shop IF EXISTS;")).isEqualTo("{'dropped':false}");
  }
}
