package io.levee.cli.transfer;

import static io.levee.cli.Levee.withInput;
import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.importLines;
import static io.levee.cli.transfer.Transfers.records;
import static io.levee.cli.transfer.Transfers.succeed;
import static io.levee.cli.transfer.Transfers.write;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.testkit.ForkedJvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bad, repeated and unusually saved input. */
final class ImportTest {

  private static final String HEADER = "{'type':'header','format':'levee-export','version':1}";
  private static final String MESSAGE =
      "{'destination':'q','id':'ID:a:1:1:1','timestamp':1,'body':'\u00e9\ud83d\ude00'}";

  /** One of each thing that an import can add to, or add next to. */
  private static final String[] EXISTING = {
    MESSAGE,
    "{'type':'subscription','destination':'t','clientId':'c','name':'old'}",
    "{'destination':'topic://t','body':'old'}",
    "{'type':'job','destination':'q','body':'old','delay':99999999}",
    "{'type':'item','destination':'c','key':'old','body':'1'}",
    "{'type':'log-topic','destination':'unused','options':{'retainMessages':5}}"
  };

  private static final String[] MORE = {
    "{'destination':'q','body':'new','priority':9,'prioritized':true}",
    "{'destination':'new','body':'new'}",
    "{'type':'subscription','destination':'t','clientId':'c','name':'new'}",
    "{'destination':'topic://t','body':'new'}",
    "{'type':'retained','destination':'q','body':'new'}",
    "{'type':'dead-letter','destination':'dead','origin':'q','body':'new'}",
    "{'type':'job','destination':'q','body':'new','cron':'0 * * * *'}",
    "{'type':'item','destination':'c','key':'new','body':'2'}",
    "{'type':'item','destination':'new','key':'new','body':'2'}",
    "{'type':'log-message','destination':'unused','body':'new'}",
    "{'type':'log-message','destination':'new','body':'new'}",
    "{'type':'reader','destination':'new','name':'r','position':1}"
  };

  @TempDir Path root;

  private Path store() {
    return root.resolve("data");
  }

  static Stream<Arguments> badLines() {
    return Stream.of(
        Arguments.of("{'destination':'q',}", "Invalid JSON"),
        Arguments.of("{'destination':'q'", "ends in the middle of a record"),
        Arguments.of("[" + MESSAGE + "]", "Expected a JSON object"),
        Arguments.of(MESSAGE + MESSAGE, "Text follows the record"),
        Arguments.of("{'body':'x'}", "\"destination\" is missing"),
        Arguments.of("{'destination':'q','bdoy\\u001b':'x'}", "Unknown field \"bdoy\\u001b\""),
        Arguments.of("{'destination':'q','body':'x','body':'y'}", "appears twice"),
        Arguments.of("{'type':'mesage'}", "\"type\" must be one of header, end,"),
        Arguments.of(
            "{'destination':'q','priority':10}",
            "\"priority\" must be an integer from 0 to 9, not 10"),
        Arguments.of(
            "{'destination':'q','properties':{'a':{'byte':128}}}",
            "\"properties.a\" must be an integer"),
        Arguments.of("{'destination':'q','rawBody':'not base64!'}", "not valid Base64"),
        Arguments.of("{'destination':'q','id':'7'}", "a message id such as"),
        Arguments.of(
            "{'destination':'q','jmsType':'" + "x".repeat(70_000) + "'}",
            "longer than 65,535 bytes"),
        Arguments.of("{'destination':'a,b'}", "A broker cannot use"),
        Arguments.of("{'destination':'topic://t'}", "no durable subscription"),
        Arguments.of(
            "{'type':'subscription','destination':'t','clientId':'c','name':'n','selector':'a ='}",
            "Invalid selector"),
        Arguments.of("{'type':'job','destination':'q','cron':'daily'}", "Invalid cron expression"),
        Arguments.of("{'type':'entry','destination':'e','lane':3}", "lane"),
        Arguments.of("{'type':'header','format':'levee-export','version':3}", "format version 3"),
        Arguments.of(
            "{'destination':'q','body':'" + "x".repeat(17 << 20) + "'}", "longer than 16 MiB"),
        Arguments.of(
            "{'destination':'q','body':[" + ("'" + "x".repeat(1 << 20) + "',").repeat(17) + "0]}",
            "longer than 16 MiB"),
        Arguments.of("\ufeff" + MESSAGE, "only its start may have a byte order mark"),
        Arguments.of(
            "{'destination':'q','body':[" + "0,".repeat(300_000) + "0]}",
            "more than 300000 values"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("badLines")
  void aBadLineIsNamedAndLeavesNoStore(String line, String problem) throws IOException {
    assertThat(fail("import", write(root, MESSAGE, "", line, MESSAGE), store()))
        .startsWith("levee import: Line 3: ")
        .contains(problem)
        .endsWith("Nothing was imported.");
    assertThat(store()).doesNotExist();
  }

  @Test
  void aFailedImportLeavesAnExistingStoreAsItWas() throws IOException {
    succeed("import", write(root, EXISTING), store());
    List<String> before = records(store());
    String more = String.join("\n", MORE);

    assertThat(
            fail(
                "import",
                write(root, more, "{'type':'item','destination':'c','key':'old','body':'other'}"),
                store()))
        .contains("Line 13: collection://c has another value");

    assertThat(records(store())).isEqualTo(before);
    assertThat(succeed("import", write(root, more), store()).text())
        .contains("Imported 7 messages");
  }

  @Test
  void everyPrefixOfAnExportIsRefusedButAFilteredOneIsNot() throws IOException {
    Path whole = write(root, HEADER, MESSAGE, "{'type':'end','records':2}");
    byte[] bytes = Files.readAllBytes(whole);
    Path cut = root.resolve("cut.jsonl");
    for (int length :
        new int[] {
          0,
          9,
          HEADER.length(),
          HEADER.length() + 1,
          HEADER.length() + 30,
          bytes.length - 28,
          bytes.length - 27,
          bytes.length - 2
        }) {
      Files.write(cut, Arrays.copyOf(bytes, length));
      assertThat(fail("import", cut, store())).containsAnyOf("truncated", "no records");
      assertThat(store()).doesNotExist();
    }
    assertThat(succeed("import", whole, store()).err())
        .containsExactly(
            "The input was filtered or edited: it has 1 record, and the export had 2 records.");
  }

  @Test
  void anImportCanFollowOneThatFailedToCreateItsStore() throws IOException {
    Files.createDirectories(store().resolve("store/levee.epoch.1"));
    Files.createFile(store().resolve("store/levee.lock"));

    succeed("import", write(root, MESSAGE), store());

    assertThat(records(store())).hasSize(2);
  }

  @Test
  void aRepeatedImportIsRefusedAndKnownIdsAreSkipped() throws IOException {
    Path file = write(root, MESSAGE, "{'destination':'q','body':'no id'}");
    succeed("import", file, store());

    assertThat(fail("import", file, store())).contains("imported the same input", "--again");
    assertThat(withInput(Files.readAllBytes(file), () -> fail("import", "-", store())))
        .contains("imported the same input");
    assertThat(records(store())).hasSize(3);

    JsonNode report = succeed("import", file, store(), "--again", "--json").json();
    assertThat(report.get("messages").asInt()).isEqualTo(1);
    assertThat(report.get("duplicates").asInt()).isEqualTo(1);
  }

  @Test
  void aNewSubscriptionDoesNotLoseItsMessagesAsDuplicates() throws IOException {
    String subscription = "{'type':'subscription','destination':'t','clientId':'c','name':'%s'}";
    String message = "{'destination':'topic://t','id':'ID:h-1:1:1:1','body':'for both'}";
    succeed("import", write(root, subscription.formatted("old"), message), store());
    List<String> before = records(store());

    assertThat(fail("import", write(root, subscription.formatted("new"), message), store()))
        .contains("already holds this message", "Nothing was imported");
    assertThat(records(store())).isEqualTo(before);
  }

  @Test
  void anExistingSubscriptionGetsOnlyWhatWasPendingForIt() throws IOException {
    String subscription =
        "{'type':'subscription','destination':'t','clientId':'c','name':'s','number':1,'firstPending':2}";
    succeed("import", write(root, subscription), store());
    importLines(
        root,
        store(),
        subscription,
        "{'destination':'topic://t','sequence':1,'body':'before'}",
        "{'destination':'topic://t','sequence':2,'body':'pending'}",
        "{'destination':'topic://t','sequence':3,'acknowledgedBy':[1],'body':'acknowledged'}");

    assertThat(records(store()))
        .filteredOn(line -> line.contains("\"body\""))
        .singleElement()
        .asString()
        .contains("\"pending\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void acceptsAByteOrderMarkCrlfAndBlankLines(String charset) throws IOException {
    String text =
        "\ufeff\r\n \t\r\n"
            + MESSAGE.replace('\'', '"')
            + "\r\n\r\n{\"destination\":\"q\",\"body\":\"last\"}";
    withInput(text.getBytes(Charset.forName(charset)), () -> succeed("import", "-", store()));

    List<String> records = records(store());
    assertThat(records).hasSize(3);
    assertThat(new ObjectMapper().readTree(records.get(1)).get("body").asText())
        .isEqualTo("\u00e9\ud83d\ude00");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\ufeff"})
  void anUnpairedSurrogateInUtf16IsRefused(String mark) {
    String text = mark + "{\"destination\":\"q\",\"body\":\"a\ud83db\"}";
    ByteBuffer bytes = ByteBuffer.allocate(2 * text.length());
    bytes.asCharBuffer().put(text);

    assertThat(withInput(bytes.array(), () -> fail("import", "-", store())))
        .contains("Line 1: ", "Invalid UTF-16");
  }

  @Test
  void readsGzipAndNamesItsTruncation() throws IOException {
    Path file = root.resolve("all.jsonl.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      Files.copy(write(root, MESSAGE), out);
    }
    byte[] bytes = Files.readAllBytes(file);

    for (int length : new int[] {5, 20, bytes.length - 1}) {
      assertThat(withInput(Arrays.copyOf(bytes, length), () -> fail("import", "-", store())))
          .contains("gzip input is truncated");
    }
    assertThat(succeed("import", file, store()).text()).contains("Imported 1 message");
  }

  /** The largest of the tails is more than the decompressor reads ahead. */
  @Test
  void gzipMembersAreJoinedAndAnyOtherTailIsRefused() throws IOException {
    byte[] plain = "{\"destination\":\"q\"}\n".getBytes(UTF_8);
    ByteArrayOutputStream member = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(member)) {
      out.write(plain);
    }
    byte[] gzip = member.toByteArray();

    for (byte[] tail :
        List.of(plain, Arrays.copyOf(gzip, 1), Arrays.copyOf(gzip, 9), new byte[100_000])) {
      assertThat(withInput(join(gzip, tail), () -> fail("import", "-", store())))
          .contains("gzip input is truncated or damaged");
    }
    assertThat(withInput(join(gzip, gzip), () -> succeed("import", "-", store())).text())
        .contains("Imported 2 messages");
    assertThat(withInput(join(plain, plain), () -> fail("import", "-", store())))
        .contains("imported the same input");
  }

  private static byte[] join(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  @Test
  void aRecordMaySpanLinesAndLatin1IsNamedWithItsLine() throws IOException {
    String text = "{\r\"destination\":\"q\"\r}\r{\"destination\":\"q\",\"body\":\"gr\u00fcn\"}";

    assertThat(withInput(text.getBytes(ISO_8859_1), () -> fail("import", "-", store())))
        .contains("Line 4: ", "Invalid UTF-8");
    assertThat(withInput(text.getBytes(UTF_8), () -> succeed("import", "-", store())).text())
        .contains("Imported 2 messages");
  }

  @Test
  void everyHeaderSurvives() throws IOException {
    String line =
        ("{'type':'message','destination':'queue://q','sequence':1,'prioritized':true,'id':'ID:a:1:2:3','textId':'amqp',"
                + "'timestamp':4,'expiration':'9007199254740993','priority':0,'persistent':false,'correlationId':{'utf16':'0041d800'},"
                + "'replyTo':'temp-queue://ID:c:1','jmsType':'t','jmsDestination':'topic://v','originalDestination':'queue://a,b',"
                + "'groupId':'g','groupSequence':-1,'redeliveryCount':5,'userId':'u','producerId':'ID:b:1:1',"
                + "'transactionId':'XID:7:01:02','originalTransactionId':'TX:ID:c:8','brokerSequence':9,'brokerInTime':10,"
                + "'brokerOutTime':11,'arrival':12,'brokerPath':['x','y'],'cluster':[],'groupFirstForConsumer':true,"
                + "'receivedByBridge':true,'droppable':true,'targetConsumerId':'egEAAWMAAAAAAAAAAQAAAAAAAAAC','dataStructure':'fAEAAWI=',"
                + "'rawProperties':'AAE=','bodyType':'blob','blobUrl':'file:/blob','blobMimeType':'a/b','blobDeletedByBroker':true}")
            .replace('\'', '"');
    String undecodable = "{'destination':'q','bodyType':'text','compressed':true,'rawBody':'AAE='}";
    succeed("import", write(root, line, undecodable), store());

    List<String> records = records(store());
    assertThat(records.get(1)).isEqualTo(line);
    assertThat(records.get(2))
        .endsWith("\"bodyType\":\"text\",\"compressed\":true,\"rawBody\":\"AAE=\"}");
  }

  @Test
  @Tag("slow")
  void aKilledImportKeepsTheStoreClosedUntilItIsUndone() throws Exception {
    succeed("import", write(root, EXISTING), store());
    List<String> before = records(store());
    try (ForkedJvm child =
        ForkedJvm.start(io.levee.cli.Main.class, "import", "-", store().toString())) {
      for (String line : MORE) {
        child.sendLine(line.replace('\'', '"'));
      }
      // More than a pipe holds, so the child has applied the lines above when this returns.
      child.sendLine(" ".repeat(2 << 20));
      child.kill();
    }
    assertThat(fail("export", store(), root.resolve("half.jsonl")))
        .contains("running or was interrupted", "levee import --undo");
    assertThatThrownBy(() -> LevelDbMessageStore.open(store().resolve("store"), Transfers.OPTIONS))
        .hasMessageContaining("interrupted");

    assertThat(succeed("import", "--undo", store()).text())
        .startsWith("Removed the interrupted import");

    assertThat(records(store())).isEqualTo(before);
    assertThat(succeed("import", "--undo", store()).text()).startsWith("No import was interrupted");
  }

  /** A subscription that was copied from JDBC comes without its noLocal flag. */
  @Test
  void aFailedImportLeavesNoNoteOfAnUnknownNoLocal() throws IOException {
    String subscription =
        "{'type':'subscription','destination':'topic://prices','clientId':'client:1','name':'all'";
    String unknown = subscription + ",'noLocalUnknown':true}";
    String both = subscription + ",'noLocal':true,'noLocalUnknown':true}";
    succeed("import", write(root, "{'destination':'orders','body':'kept'}"), store());
    assertThat(fail("import", write(root, unknown, "{'type':'other'}"), store())).contains("other");
    assertThat(fail("import", write(root, both), store())).contains("cannot have both");

    succeed("import", write(root, subscription + "}"), store());
    assertThat(records(store())).noneMatch(line -> line.contains("noLocal"));
  }
}
