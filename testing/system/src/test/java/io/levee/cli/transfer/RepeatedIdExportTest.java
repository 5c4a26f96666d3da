package io.levee.cli.transfer;

import static io.levee.cli.transfer.Transfers.importLines;
import static io.levee.cli.transfer.Transfers.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports a queue that has two messages with one id. */
@Tag("slow")
final class RepeatedIdExportTest {

  @TempDir Path root;

  @Test
  void twoMessagesWithOneIdBothReachKahaDb() throws Exception {
    Path store = root.resolve("data");
    importLines(
        root,
        store,
        "{'destination':'a','body':'1'}",
        "{'destination':'b','body':'2'}",
        "{'type':'job','destination':'later','body':'3','delay':99999999}");
    try (MessageStore open = LevelDbMessageStore.open(store.resolve("store"), Transfers.OPTIONS)) {
      StoredMessage first =
          open.browse(Destination.queue("a"), PageRequest.first(1).inLane(1)).items().get(0);
      io.levee.cli.BranchStore.put(
          open,
          Destination.queue("a"),
          Message.of(first.header(), first.body().orElseThrow()).inLane(1));
    }
    succeed("export", store, "--kahadb", root.resolve("kahadb"));

    try (TransferClient broker = TransferClient.onKahaDb(root.resolve("kahadb"))) {
      List<jakarta.jms.Message> messages = broker.queue("a");
      assertThat(messages).hasSize(2);
      assertThat(messages.get(1).getJMSMessageID()).isEqualTo(messages.get(0).getJMSMessageID());
    }
  }
}
