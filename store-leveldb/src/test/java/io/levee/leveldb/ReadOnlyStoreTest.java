package io.levee.leveldb;

import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint of a running store, opened read-only. */
final class ReadOnlyStoreTest {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  private static final Bytes BODY = Bytes.utf8("order ".repeat(100));

  @TempDir private Path directory;

  @Test
  void aCheckpointHasWhatWasConfirmedAndRefusesChangesWhenReadOnly() {
    Path copy = directory.resolve("copy");
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory.resolve("live"), OPTIONS)) {
      store.declare(QUEUE);
      send(store);
      store.checkpointTo(copy);
      send(store);
    }

    try (MessageStore store = LevelDbMessageStore.openReadOnly(copy, OPTIONS)) {
      assertCode(StoreException.Code.READ_ONLY, () -> send(store));
      store.flush();

      List<StoredMessage> messages = store.browse(QUEUE, PageRequest.first(10)).items();
      assertThat(messages).singleElement().matches(m -> m.body().orElseThrow().equals(BODY));
    }
  }

  private static void send(MessageStore store) {
    put(store, QUEUE, Message.of(Bytes.EMPTY, BODY));
  }
}
