package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.faults;
import static io.levee.testkit.contract.Commits.commit;
import static io.levee.testkit.contract.Commits.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that lost a segment with bodies, and whose operator goes on without them. */
final class LostBodiesTest {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final StoreOptions OPTIONS =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withSkipDamagedMessages(true);

  @TempDir private Path directory;

  @Test
  void messagesWithoutTheirBodiesAreToldAndTheOthersGoOn() throws IOException {
    Position lost;
    try (MessageStore store = open()) {
      store.declare(QUEUE);
      lost = send(store, 300_000);
    }
    loseBodies();
    assertThat(faults(directory, OPTIONS))
        .satisfiesExactly(
            first ->
                assertThat(first)
                    .startsWith("chunk 0 of message 1 of queue://orders is unreadable"),
            second ->
                assertThat(second)
                    .startsWith("chunk 1 of message 1 of queue://orders is unreadable")
                    .contains(
                        "segment-0000000001 is missing; run 'levee repair' or restore a backup"),
            message ->
                assertThat(message)
                    .isEqualTo(
                        "the chunks of message 1 of queue://orders total 0 bytes; expected 300000"));

    Position kept;
    try (MessageStore store = open()) {
      kept = send(store, 300_000);
      assertThatThrownBy(() -> read(store, lost))
          .hasMessageContaining("segment-0000000001 is missing");
      commit(store, tx -> tx.acknowledge(lost));
    }
    assertThat(faults(directory, OPTIONS)).isEmpty();
    try (MessageStore store = open()) {
      assertThat(read(store, kept)).hasSize(300_000);
    }
  }

  private MessageStore open() {
    return LevelDbMessageStore.open(directory, OPTIONS);
  }

  private static Position send(MessageStore store, int bytes) {
    return put(store, QUEUE, Message.of(Bytes.EMPTY, Bytes.wrap(new byte[bytes])));
  }

  private static byte[] read(MessageStore store, Position position) throws IOException {
    try (InputStream body = store.openBody(position).orElseThrow()) {
      return body.readAllBytes();
    }
  }

  private void loseBodies() throws IOException {
    Files.delete(directory.resolve("segment-0000000001"));
  }
}
