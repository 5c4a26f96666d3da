package io.levee.leveldb.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.edit.Operation.Action;
import io.levee.leveldb.key.EditMark;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.topic.DelayedAppend;
import io.levee.testkit.contract.Commits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a store answers requests for edits. */
final class EditRequestsTest {

  private static final Destination ORDERS = Destination.queue("orders ü");
  private static final Position FIRST = new Position(1, 0, 1);
  private static final List<Operation> EVERY_SUBJECT =
      List.of(
          Operation.move(new Subject.Stored(ORDERS, FIRST, Optional.empty()), ORDERS),
          delete(new Subject.Stored(Destination.topic("t"), FIRST, Optional.of(Bytes.utf8("s")))),
          delete(new Subject.Retry(ORDERS, FIRST)),
          Operation.of(Action.RUN_NOW, new Subject.Job(ORDERS, new DelayedJob.Key(2, 3))),
          delete(new Subject.Append(new DelayedAppend("log", 4, 5))),
          delete(new Subject.Scheduled("JMS", "ID:1", 6, 7)),
          delete(new Subject.Whole(ORDERS, 8)),
          Operation.of(Action.COUNT, new Subject.Whole(ORDERS, 8, 9, new Subject.Unstored(10, 11))),
          delete(new Subject.Log("log", 9, 10)),
          Operation.of(Action.FORGET, new Subject.Branch(BranchId.parse("7:01:"))));

  private static Operation delete(Subject subject) {
    return Operation.of(Action.DELETE, subject);
  }

  private static List<Edit> edits(List<Operation> operations) {
    return operations.stream().map(Edit::new).toList();
  }

  private static void send(Editor editor, List<Edit> edits, boolean wanted) throws IOException {
    EditCodec.readResult(EditRequests.answer(editor, request(edits), () -> wanted, () -> 0), edits);
  }

  private static byte[] request(List<Edit> edits) throws IOException {
    return EditCodec.request(edits, EditMark.NO_LABEL, false);
  }

  @Test
  void everySubjectArrivesUnchanged() throws IOException {
    assertThat(EditCodec.readRequest(request(edits(EVERY_SUBJECT))).edits())
        .extracting(Edit::operation)
        .isEqualTo(EVERY_SUBJECT);
  }

  @Test
  void aCutExtendedOrOversizedRequestReachesNoEditor() throws IOException {
    byte[] whole = request(edits(EVERY_SUBJECT));
    byte[] oversized = request(edits(Collections.nCopies(1_001, EVERY_SUBJECT.get(0))));
    Editor unused =
        (edits, client) -> {
          throw new AssertionError("applied");
        };

    Stream.concat(
            Stream.iterate(0, n -> n < whole.length, n -> n + 7).map(n -> Arrays.copyOf(whole, n)),
            Stream.of(Arrays.copyOf(whole, whole.length + 1), oversized))
        .map(request -> EditRequests.answer(unused, request, () -> true, () -> 0))
        .forEach(result ->
            assertThatThrownBy(() -> EditCodec.readResult(result, List.of()))
                .hasMessageContaining("refused a malformed edit and changed nothing"));
  }

  @Test
  void aFailureKeepsTheOutcomesBeforeItAndSaysWhetherMoreMayHaveChanged() {
    for (StoreException.Code code :
        List.of(StoreException.Code.DISK_FULL, StoreException.Code.TAKEN_OVER)) {
      List<Edit> edits = edits(EVERY_SUBJECT.subList(0, 2));
      Editor failing =
          (received, client) -> {
            client.requireWaiting();
            received.get(0).count(1);
            throw new StoreException(code, "it failed");
          };

      assertThatThrownBy(() -> send(failing, edits, true))
          .hasMessageContaining("it failed")
          .isExactlyInstanceOf(
              code == StoreException.Code.TAKEN_OVER
                  ? UnknownEditOutcomeException.class
                  : IOException.class);
      assertThat(edits).extracting(Edit::changed).containsExactly(1L, 0L);
    }
  }

  @Test
  void anEditChangesNothingAfterItsCommandOrItsDestinationHasGone(@TempDir Path directory)
      throws IOException {
    try (MessageStore store =
        LevelDbMessageStore.open(directory, StoreOptions.DEFAULT.withDiskReserveBytes(0))) {
      Position first = put(store);
      List<Operation> operations =
          List.of(
              delete(new Subject.Stored(ORDERS, first, Optional.empty())),
              delete(new Subject.Whole(ORDERS, first.destinationId())));
      for (Operation each : operations) {
        assertThatThrownBy(() -> send(new StoreEditor(store), edits(List.of(each)), false))
            .hasMessageContaining("command has ended");
      }
      assertThat(store.read(first)).isPresent();

      store.remove(ORDERS);
      Position successor = put(store);
      List<Edit> late = edits(operations);
      send(new StoreEditor(store), late, true);

      assertThat(late).extracting(Edit::changed).containsOnly(0L);
      assertThat(store.read(successor)).isPresent();
    }
  }

  private static Position put(MessageStore store) {
    store.declare(ORDERS);
    return Commits.put(store, ORDERS, Message.of(Bytes.EMPTY, Bytes.utf8("order")));
  }
}
