package io.levee.cli.transfer;

import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.importLines;
import static io.levee.cli.transfer.Transfers.records;
import static io.levee.cli.transfer.Transfers.succeed;
import static io.levee.cli.transfer.Transfers.write;
import static io.levee.leveldb.engine.directory.BrokerLayout.EXPORTED_FROM_FILE;
import static io.levee.leveldb.engine.directory.BrokerLayout.NODE_FILE;
import static io.levee.leveldb.engine.directory.BrokerLayout.ROLLED_BACK_FILE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.cli.Levee.Result;
import io.levee.cli.transfer.kahadb.Retirement;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When {@code export --kahadb} retires its source, and what it refuses to leave out. */
final class RollbackTest {

  @TempDir Path root;
  private Path data;
  private Path kahaDb;
  private Path marker;

  @BeforeEach
  void createStore() throws IOException {
    root = root.toRealPath();
    data = root.resolve("data");
    kahaDb = root.resolve("kahadb");
    marker = data.resolve(ROLLED_BACK_FILE);
    importLines(root, data, "{'destination':'a','body':'1'}", "{'destination':'b','body':'2'}");
  }

  @Test
  void aRollbackRetiresTheStoreAndTheCommandsStillWorkOnIt() throws IOException {
    String id =
        succeed("backup", data, root.resolve("backup"), "--json").json().get("storeId").asText();

    assertThat(succeed("export", data.resolve("store"), "--kahadb", kahaDb).text())
        .contains("Retired the Levee store", "delete the export and " + marker);

    assertThat(Files.readString(marker)).isEqualTo(kahaDb + "\n");
    assertThat(Files.readString(kahaDb.resolve(EXPORTED_FROM_FILE))).isEqualTo(id + "\n");
    assertThat(records(data)).hasSize(4);
    succeed("purge", data, "a", "--yes");
    Path second = root.resolve("second");
    Result again = succeed("export", data, "--kahadb", second, "--json");
    assertThat(again.err()).anyMatch(line -> line.contains("already rolled back to " + kahaDb));
    assertThat(again.json().get("retired").asText()).isEqualTo(marker.toString());
    assertThat(Files.readString(marker)).isEqualTo(second + "\n");
  }

  @Test
  void theMarkerComesBeforeTheCommitAndAFailureTakesItBack() throws IOException {
    Retirement retirement = Retirement.of(data.resolve("store"));
    Retirement.Commit failing =
        () -> {
          assertThat(marker).hasContent(kahaDb.toString());
          throw new IOException("no space");
        };

    assertThatThrownBy(() -> retirement.before(failing, kahaDb)).hasMessage("no space");
    assertThat(marker).doesNotExist();

    Files.writeString(marker, "earlier\n");
    assertThatThrownBy(() -> retirement.before(failing, kahaDb)).hasMessage("no space");
    assertThat(marker).hasContent("earlier");
  }

  @Test
  void aMarkerThatCannotBeWrittenLeavesNoKahaDb() throws IOException {
    Files.createSymbolicLink(marker, root.resolve("missing/file"));

    assertThat(fail("export", data, "--kahadb", kahaDb)).contains("Cannot write " + marker);

    assertThat(root).isDirectoryNotContaining("glob:**/kahadb*");
  }

  @Test
  void theMarkersNameIsNoTarget() {
    assertThat(fail("export", data, "--kahadb", marker)).contains("its own files");
  }

  @Test
  @SuppressWarnings("try") // the store is only held
  void aTrialABackupAndASnapshotRetireNothing() {
    Path backup = root.resolve("backup");
    succeed("backup", data, backup);

    assertRetiresNothing(succeed("export", data, "--kahadb", kahaDb, "--trial"));
    assertRetiresNothing(succeed("export", backup, "--kahadb", root.resolve("old")));
    try (MessageStore open = LevelDbMessageStore.open(data.resolve("store"), Transfers.OPTIONS)) {
      assertRetiresNothing(succeed("export", data, "--kahadb", root.resolve("now"), "--snapshot"));
    }
    assertRetiresNothing(succeed("export", data, "--kahadb", root.resolve("then"), "--snapshot"));
  }

  private void assertRetiresNothing(Result result) {
    assertThat(result.text()).contains("No store was retired").doesNotContain("<kahaDB");
    assertThat(marker).doesNotExist();
  }

  @Test
  void someDestinationsNeedADecision() {
    assertThat(fail("export", data, "--kahadb", kahaDb, "--destination", "a"))
        .contains("--trial", "--allow-incomplete");
    assertRetiresNothing(
        succeed("export", data, "--kahadb", root.resolve("a"), "--destination", "a", "--trial"));

    succeed("export", data, "--kahadb", kahaDb, "--destination", "a", "--allow-incomplete");
    assertThat(marker).exists();
  }

  @Test
  void aNodeOfAClusterIsDetachedFirst() throws IOException {
    Files.createFile(data.resolve(NODE_FILE));

    assertThat(fail("export", data, "--kahadb", kahaDb, "--rescue"))
        .contains("levee cluster detach");
    assertRetiresNothing(succeed("export", data, "--kahadb", kahaDb, "--rescue", "--trial"));
  }

  @Test
  void whatKahaDbCannotHoldIsLeftOutOnlyOnRequest() throws IOException {
    importLines(
        root,
        data,
        "{'type':'log-message','destination':'clicks','body':'c'}",
        "{'type':'log-topic','destination':'unused'}",
        "{'type':'item','destination':'state','key':'k','body':'v'}");

    assertThat(fail("export", data, "--kahadb", kahaDb))
        .contains("log topic clicks (1 message)", "collection state (1 item)", "--allow-incomplete")
        .doesNotContain("unused");
    assertThat(root).isDirectoryNotContaining("glob:**/kahadb*");
    assertThat(marker).doesNotExist();

    assertThat(succeed("export", data, "--kahadb", kahaDb, "--allow-incomplete").err())
        .anyMatch(line -> line.contains("log topic clicks: left out 1 message"));
    assertThat(marker).exists();
  }

  @Test
  void anApplicationsMessageInABrokersQueueIsNotLeftOutUnasked() throws IOException {
    succeed("import", write(root, "{'type':'entry','destination':'a','body':'raw'}"), data);

    assertThat(fail("export", data, "--kahadb", kahaDb))
        .contains("stored in queue://a (1 message)", "--allow-incomplete");
    assertThat(marker).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'noLocalUnknown':true | [] | deletes its backlog",
        "'noLocal':false | [1] | out of order"
      })
  void aSubscriptionThatKahaDbMayHarmStopsTheRollback(String more, String acknowledged, String risk)
      throws IOException {
    String subscription =
        "{'type':'subscription','destination':'topic://t','clientId':'c','name':'%s','number':%d,'firstPending':1,%s}";
    importLines(
        root,
        data,
        subscription.formatted("first", 1, more),
        subscription.formatted("second", 2, "'noLocal':false"),
        "{'destination':'topic://t','sequence':1,'body':'a'}",
        "{'destination':'topic://t','sequence':2,'acknowledgedBy':%s,'body':'b'}"
            .formatted(acknowledged));

    assertThat(fail("export", data, "--kahadb", kahaDb))
        .contains("c:first", risk, "--allow-incomplete");
    assertThat(root).isDirectoryNotContaining("glob:**/kahadb*");
    assertThat(marker).doesNotExist();

    assertThat(succeed("export", data, "--kahadb", kahaDb, "--allow-incomplete").err())
        .anyMatch(line -> line.contains(risk));
    assertThat(marker).exists();
  }
}
