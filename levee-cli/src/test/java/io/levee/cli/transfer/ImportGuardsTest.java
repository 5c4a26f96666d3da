package io.levee.cli.transfer;

import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.records;
import static io.levee.cli.transfer.Transfers.succeed;
import static io.levee.cli.transfer.Transfers.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.Levee;
import io.levee.cli.Levee.Result;
import io.levee.cli.console.Exit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Input that an import would store wrongly: taken ids, times in seconds, and mistyped paths. */
final class ImportGuardsTest {

  private static final String EXPORT =
      "{'type':'header','format':'levee-export','version':2,'exportedAt':'2026-01-01T00:00:00Z'}";
  private static final String END = "{'type':'end'}";
  private static final String SUBSCRIPTION =
      "{'type':'subscription','destination':'t','clientId':'c','name':'s'}";
  private static final String MESSAGE = "{'destination':'q','id':'ID:h-1:1:1:1',%s}";

  @TempDir Path root;

  private Path store() {
    return root.resolve("levee");
  }

  static List<String> recordsWithAnId() {
    String identity = "'producer':'p','producerSequence':1,'body':'%s'}";
    return List.of(
        MESSAGE.formatted("'body':'%s'"),
        MESSAGE.formatted("'body':'same','properties':{'fruit':'%s'}"),
        MESSAGE.formatted("'body':'" + "x".repeat(2 << 20) + "%s'"),
        "{'destination':'topic://t','id':'ID:h-1:1:1:1','body':'%s'}",
        "{'type':'job','destination':'q','jobId':'j','delay':99999999,'body':'%s'}",
        "{'type':'entry','destination':'e'," + identity,
        "{'type':'delayed-entry','destination':'e','dueAt':'2999-01-01T00:00:00Z'," + identity,
        "{'type':'dead-letter','destination':'d','origin':'e'," + identity);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("recordsWithAnId")
  void anIdSkipsOnlyEqualContent(String record) throws IOException {
    String apples = record.formatted("apples");
    String plums = record.formatted("plums");

    assertThat(fail("import", write(root, SUBSCRIPTION, apples, plums), store()))
        .contains("Line 3: An earlier line has a different", "change or remove the id");
    assertThat(store()).doesNotExist();

    assertThat(succeed("import", write(root, SUBSCRIPTION, apples, apples), store()).err())
        .containsExactly("Skipped 1 record that the store already had.");
    assertThat(succeed("import", write(root, apples), store()).err())
        .containsExactly("Skipped 1 record that the store already had.");
    List<String> before = records(store());
    assertThat(fail("import", write(root, EXPORT, plums, END), store()))
        .contains("Line 2: The store has a different");
    assertThat(records(store())).isEqualTo(before);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("recordsWithAnId")
  void differentMessagesWithOneIdInAnExportAreAllStored(String record) throws IOException {
    Path file =
        write(root, EXPORT, SUBSCRIPTION, record.formatted("1"), record.formatted("2"), END);

    assertThat(succeed("import", file, store()).err()).noneMatch(it -> it.contains("Skipped"));
    assertThat(records(store())).filteredOn(it -> it.matches(".*\"(body|rawBody)\".*")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dlqDeliveryFailureCause",
        "originalExpiration",
        "originalDeliveryMode",
        "redeliveryDelay"
      })
  void aRetriedDeadLetterIsACopyOfItsOriginal(String note) throws IOException {
    String original = MESSAGE.formatted("'body':'b'");
    String retried = MESSAGE.formatted("'body':'b','properties':{'" + note + "':1}");

    assertThat(succeed("import", write(root, EXPORT, original, retried, END), store()).err())
        .containsExactly("Skipped 1 record that the store already had.");
    assertThat(succeed("import", write(root, retried), store()).err())
        .containsExactly("Skipped 1 record that the store already had.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"activemq.delivered", "levee.skipped"})
  void positionsThatAnOlderReleaseHasExportedAreLeftOut(String name) throws IOException {
    Path file =
        write(
            root,
            EXPORT,
            MESSAGE.formatted("'body':'kept'"),
            "{'type':'collection','destination':'collection://%s'}".formatted(name),
            "{'type':'item','destination':'collection://%s','key':'k','body':'v'}".formatted(name),
            END);

    succeed("import", file, store());

    assertThat(String.join("", records(store()))).contains("kept").doesNotContain(name);
  }

  @Test
  void equalDeadLettersOfTwoQueuesAreBothStored() throws IOException {
    String letter =
        "{'type':'dead-letter','destination':'d','origin':'%s','producer':'p','producerSequence':1,'body':'x'}";
    Path file = write(root, letter.formatted("a"), letter.formatted("b"), letter.formatted("a"));

    assertThat(succeed("import", file, store()).err())
        .containsExactly("Skipped 1 record that the store already had.");
    assertThat(records(store()))
        .filteredOn(it -> it.contains("origin"))
        .satisfiesExactly(
            first -> assertThat(first).contains("queue://a"),
            second -> assertThat(second).contains("queue://b"));
  }

  @Test
  void undecodablePropertiesAreComparedAsBytes() throws IOException {
    String raw = MESSAGE.formatted("'body':'b','rawProperties':'%s'");
    succeed("import", write(root, raw.formatted("AQ=="), raw.formatted("AQ==")), store());

    assertThat(fail("import", write(root, raw.formatted("Ag==")), store()))
        .contains("has a different");
  }

  @Test
  void deliveryStateEncodingAndTheOrderOfPropertiesAreNoDifference() throws IOException {
    Path file =
        write(
            root,
            MESSAGE.formatted("'body':'b','properties':{'a':1,'b':2},'timestamp':1"),
            MESSAGE.formatted(
                "'body':'b','properties':{'b':2,'a':1},'compressed':true,'redeliveryCount':3"));

    assertThat(succeed("import", file, store()).text()).startsWith("Imported 1 message,");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'expiration'",
        "'timestamp'",
        "'brokerInTime'",
        "'type':'job','expiration'",
        "'type':'job','scheduledAt'",
        "'type':'entry','storedAt':1,'expiration'",
        "'type':'entry','storedAt'",
        "'type':'dead-letter','origin':'o','deadLetteredAt'",
        "'type':'log-message','appendedAt'",
        "'type':'log-message','eventAt'"
      })
  void aTimeInSecondsIsRefusedUnlessAnExportWroteIt(String field) throws IOException {
    String record = "{'destination':'q'," + field + ":1900000000}";

    assertThat(fail("import", write(root, EXPORT, END, record), store()))
        .contains("Line 3", "looks like seconds", "2030-03-17T17:46:40Z");

    succeed("import", write(root, EXPORT, record, END), store());
  }

  @Test
  void theLimitOnNestingIsStated() throws IOException {
    succeed("import", nested(100), store());
    assertThat(records(store()).get(1)).contains("{\"list\":[1]}");
    for (int levels : new int[] {101, 5_000}) {
      assertThat(fail("import", nested(levels), store())).contains("more than 100 levels");
    }
  }

  private Path nested(int levels) throws IOException {
    String value = "{'list':[".repeat(levels - 1) + 1 + "]}".repeat(levels - 1);
    return write(root, "{'destination':'q','body':{'a':" + value + "}}");
  }

  @Test
  void aPathThatLooksMistypedNeedsCreate() throws IOException {
    Path file = write(root, "{'destination':'q','body':'b'}");
    assertThat(succeed("import", file, store()).lastLine()).startsWith("Created that store");
    assertThat(succeed("import", file, store(), "--again").text()).doesNotContain("Created");
    List<String> before = Transfers.files(root);

    for (String typo : List.of("leve", "leeve", "Levee", "levvee/store")) {
      assertThat(fail("import", file, root.resolve(typo)))
          .contains(store() + " has one", "--create");
    }
    assertThat(fail("import", file, root.resolve("data/levee"))).contains("data does not exist");
    assertThat(fail("shell", root.resolve("leve"))).contains(store() + " has one", "--create");
    assertThat(Transfers.files(root)).isEqualTo(before);

    succeed("import", file, root.resolve("copy"));
    succeed("import", file, root.resolve("levee2"));
    assertThat(succeed("import", file, root.resolve("data/levee"), "--create", "--json").text())
        .containsPattern("\"created\" ?: ?true");
  }

  @Test
  void aTerminalIsAskedBeforeAnyStoreIsCreated() throws IOException {
    Path file = write(root, "{'destination':'q','body':'b'}");

    Result declined = Levee.answering(() -> "no", "import", file, store());
    assertThat(declined.status()).isEqualTo(Exit.FAILED);
    assertThat(declined.err().get(0)).contains("There is no store in " + store(), "Create one?");
    assertThat(Levee.answering(() -> "no", "shell", store()).status()).isEqualTo(Exit.FAILED);
    assertThat(store()).doesNotExist();

    assertThat(Levee.answering(() -> "yes", "import", file, store()).status()).isZero();
    assertThat(Levee.answering(() -> "no", "import", file, store(), "--again").status()).isZero();
  }
}
