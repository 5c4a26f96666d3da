package io.levee.cli.transfer;

import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.importLines;
import static io.levee.cli.transfer.Transfers.records;
import static io.levee.cli.transfer.Transfers.succeed;
import static io.levee.cli.transfer.Transfers.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.Levee;
import io.levee.cli.Levee.Result;
import io.levee.cli.console.Exit;
import io.levee.cli.transfer.format.RecordType;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.MessageStore;
import io.levee.testkit.ForkedJvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Targets, selection, file modes and large bodies. */
final class ExportTest {

  @TempDir Path root;
  private Path store;

  @BeforeEach
  void createStore() throws IOException {
    store = root.resolve("data");
    importLines(
        root,
        store,
        "{'destination':'a','body':'1'}",
        "{'destination':'b','body':'2'}",
        "{'type':'job','destination':'later','body':'3','delay':99999999}");
  }

  @Test
  void selectsDestinationsWithTheirJobs() throws IOException {
    assertThat(records(store, "--destination", "queue://a", "--destination", "later"))
        .map(
            line -> line.replaceAll("\\{\"type\":\"(\\w+)\",\"destination\":\"([^\"]+).*", "$1 $2"))
        .containsExactly("destination queue://a", "message queue://a", "job queue://later");
    assertThat(fail("export", store, root.resolve("x"), "--destination", "topic://a"))
        .contains("no destination topic://a");
  }

  @Test
  @SuppressWarnings("try") // the store is only held
  void refusesABadSourceOrTargetAndChangesNothing() throws IOException {
    Path used = Files.writeString(root.resolve("used"), "keep");
    Files.createDirectory(root.resolve("left.partial"));
    try (MessageStore open = LevelDbMessageStore.open(store.resolve("store"), Transfers.OPTIONS)) {
      succeed("export", store, root.resolve("running"));
      fail("import", write(root, "{'destination':'a'}"), store);
    }
    List<String> before = Transfers.files(root);

    assertThat(fail("export", root.resolve("missing"), root.resolve("x")))
        .contains("no Levee store");
    assertThat(fail("export", store, used)).contains("already exists");
    assertThat(fail("export", store, store.resolve("store/x"))).contains("inside the store");
    assertThat(fail("export", store, "--kahadb", root)).contains("is not empty");
    assertThat(fail("export", store, "--kahadb", used)).contains("not a directory");
    assertThat(fail("export", store, "--kahadb", root.resolve("left")))
        .contains("another export is running or was interrupted");
    assertThat(Levee.run("export", store, "x", "--kahadb", "y").status()).isEqualTo(Exit.USAGE);

    assertThat(Transfers.files(root)).isEqualTo(before);
  }

  @Test
  void aFailedKahaDbExportLeavesNoDirectory() throws IOException {
    importLines(
        root,
        store,
        "{'type':'subscription','destination':'t','clientId':'a:b','name':'c'}",
        "{'type':'subscription','destination':'t','clientId':'a','name':'b:c'}");

    assertThat(fail("export", store, "--kahadb", root.resolve("kahadb")))
        .contains("both are named 'a:b:c'");
    assertThat(root).isDirectoryNotContaining("glob:**/kahadb*");
  }

  @Test
  void standardOutputCarriesOnlyRecordsAndReportsAFailedWrite() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream real = System.out;
    PrintStream captured = new PrintStream(bytes, false, UTF_8);
    System.setOut(captured);
    try {
      Result result = succeed("export", store, "--json");
      assertThat(result.out()).isEmpty();
      assertThat(
              new ObjectMapper().readTree(String.join("\n", result.err())).get("messages").asInt())
          .isEqualTo(2);
      captured.close();
      assertThat(fail("export", store, "-")).contains("Cannot write to standard output");
    } finally {
      System.setOut(real);
    }
    assertThat(bytes.toString(UTF_8).lines())
        .hasSize(7)
        .last()
        .isEqualTo("{\"type\":\"end\",\"records\":5}");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theDeviceOfStandardOutputCarriesOnlyRecordsToo() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream real = System.out;
    System.setOut(new PrintStream(bytes, false, UTF_8));
    try {
      for (String name : List.of("/dev/stdout", "/dev/fd/1")) {
        bytes.reset();
        Result result = succeed("export", store, name);

        assertThat(result.out()).isEmpty();
        assertThat(result.err()).singleElement().asString().startsWith("Exported ");
        assertThat(bytes.toString(UTF_8).lines()).hasSize(7);
      }
    } finally {
      System.setOut(real);
    }
  }

  @Test
  @Tag("slow")
  void aBodyLargerThanTheHeapIsStreamed() throws Exception {
    byte[] body = new byte[72 << 20];
    new Random(28).nextBytes(body);
    Path in = root.resolve("large.jsonl");
    try (OutputStream out = Files.newOutputStream(in)) {
      out.write("{\"rawBody\":\"".getBytes(UTF_8));
      out.write(Base64.getEncoder().encode(body));
      out.write("\",\"destination\":\"large\"}".getBytes(UTF_8));
    }
    Path file = root.resolve("out.jsonl");
    inSmallHeap("import", in.toString(), store.toString());
    inSmallHeap("export", store.toString(), file.toString(), "--destination", "large");

    try (var json = new JsonFactory().createParser(file.toFile())) {
      while (!"rawBody".equals(json.currentName())) {
        assertThat(json.nextToken()).isNotNull();
      }
      json.nextToken();
      var exported = new ByteArrayOutputStream();
      json.readBinaryValue(exported);
      assertThat(Arrays.equals(exported.toByteArray(), body)).isTrue();
    }
  }

  private static void inSmallHeap(String... args) throws IOException {
    try (ForkedJvm child = ForkedJvm.start(List.of("-Xmx64m"), io.levee.cli.Main.class, args)) {
      List<String> output = child.readAll();
      assertThat(child.exitCode()).as("%s", output).isZero();
    }
  }

  private static String subscription(int number, String name, String more) {
    return "{'type':'subscription','destination':'topic://prices','clientId':'c','name':'%s','number':%d,'firstPending':1%s}"
        .formatted(name, number, more);
  }

  @Test
  void exportToKahaDbNamesTheSubscriptionsThatItMayRepeatMessagesTo() throws IOException {
    Path topics = root.resolve("topics");
    Path file =
        write(
            root,
            subscription(1, "skipping", ""),
            subscription(2, "waiting", ""),
            subscription(3, "selecting", ",'selector':'JMSPriority = 1'"),
            "{'destination':'topic://prices','sequence':1,'priority':1,'body':'a'}",
            "{'destination':'topic://prices','sequence':2,'priority':9,'acknowledgedBy':[1,3],'body':'b'}");
    succeed("import", file, topics);

    assertThat(succeed("export", topics, "--kahadb", root.resolve("kahadb"), "--trial").err())
        .filteredOn(line -> line.contains("out of order"))
        .singleElement()
        .asString()
        .contains("c:skipping", "1 message", "consume its backlog on Levee");
  }

  private String mode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(name)));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void theCopiesOfAPrivateFileArePrivate() throws IOException {
    Path data = root.resolve("private");
    succeed("import", write(root, "{'destination':'q','body':'secret'}"), data);
    succeed("export", data, root.resolve("all.jsonl"));
    succeed("export", data, "--kahadb", root.resolve("kahadb"));
    succeed("browse", data, "q", "--id", "1/1", "--save-body", root.resolve("body"));

    assertThat(mode("private")).isEqualTo("rwx------");
    assertThat(mode("kahadb")).isEqualTo("rwx------");
    assertThat(mode("all.jsonl")).isEqualTo("rw-------");
    assertThat(mode("body")).isEqualTo("rw-------");
  }

  @Test
  void everyRecordTypeIsDocumented() throws IOException {
    String page = Files.readString(Path.of("export-format.md"));
    for (RecordType type : RecordType.values()) {
      assertThat(page)
          .contains("\n| `" + type.name().toLowerCase(Locale.ROOT).replace('_', '-') + "` ");
    }
  }
}
