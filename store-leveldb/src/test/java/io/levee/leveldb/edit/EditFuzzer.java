package io.levee.leveldb.edit;

import static io.levee.testkit.fuzz.Outcomes.check;

import io.levee.leveldb.edit.Operation.Action;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.topic.DelayedAppend;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Fuzzes {@link EditCodec}. The input is read as a request, and as the result of two edits. */
public final class EditFuzzer {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final Position FIRST = new Position(1, 0, 1);

  private static final List<Operation> OPERATIONS =
      List.of(
          Operation.move(new Subject.Stored(ORDERS, FIRST, Optional.empty()), ORDERS),
          Operation.of(
              Action.DELETE, new Subject.Stored(ORDERS, FIRST, Optional.of(Bytes.utf8("s")))),
          Operation.of(Action.RUN_NOW, new Subject.Retry(ORDERS, FIRST)),
          Operation.of(Action.RUN_NOW, new Subject.Job(ORDERS, new DelayedJob.Key(2, 3))),
          Operation.of(Action.RUN_NOW, new Subject.Append(new DelayedAppend("log", 4, 5))),
          Operation.of(Action.DELETE, new Subject.Scheduled("JMS", "ID:1", 6, 7)),
          Operation.of(Action.DELETE, new Subject.Whole(ORDERS, 8)),
          Operation.of(Action.DELETE, new Subject.Log("log", 9, 10)),
          Operation.of(Action.DELETE, new Subject.Removal(ORDERS, Optional.empty(), true)),
          Operation.move(new Subject.Stored(ORDERS, FIRST, Optional.empty()), ORDERS)
              .correcting(
                  new Correction(
                      List.of(new Correction.Property("n", "int", "1")),
                      List.of("old"),
                      Optional.of(Bytes.utf8("body")),
                      Correction.Form.JMS_TEXT)),
          Operation.of(Action.FORGET, new Subject.Branch(BranchId.parse("7:01:02"))));

  private EditFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    List<Edit> received = new ArrayList<>();
    byte[] result =
        EditRequests.answer((edits, client) -> received.addAll(edits), input, () -> true, () -> 0);
    errorOf(result, received)
        .ifPresent(
            error -> check(received.isEmpty() && error.contains("malformed edit"), "got " + error));

    errorOf(input, twoEdits());
  }

  private static Optional<String> errorOf(byte[] result, List<Edit> edits) {
    try {
      EditCodec.readResult(result, edits);
      return Optional.empty();
    } catch (IOException e) {
      check(e.getMessage() != null, "an error without a message");
      return Optional.of(e.getMessage());
    }
  }

  static List<Edit> twoEdits() {
    return OPERATIONS.stream().limit(2).map(Edit::new).toList();
  }

  /** A request for each subject, and a result. */
  public static List<byte[]> seeds() {
    try {
      List<byte[]> seeds = new ArrayList<>();
      for (Operation operation : OPERATIONS) {
        seeds.add(EditCodec.request(List.of(new Edit(operation)), 7, false));
      }
      List<Edit> edits = twoEdits();
      edits.get(1).leave("gone");
      seeds.add(EditCodec.result(edits, Optional.of("failed"), true, EditCodec.Owner.UNKNOWN));
      return seeds;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
