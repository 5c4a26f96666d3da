package io.levee.faults.store.backup;

import static io.levee.faults.store.backup.BackupWorkload.WINDOWS;
import static io.levee.faults.store.backup.BackupWorkload.WRITERS;

import io.levee.engine.Engine;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.child.Event;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/** What {@link BackupWorkload} has confirmed, and whether a restored store has all of it. */
final class BackupOracle {

  private final long[] committed = new long[WRITERS];
  private final long[] prepared = new long[WRITERS];

  void note(List<Event> events) {
    for (Event event : events) {
      if (event.type() == Event.Type.CONFIRMED) {
        List<String> words = event.words();
        long[] numbers = words.get(2).equals(BackupWorkload.PREPARED) ? prepared : committed;
        numbers[Integer.parseInt(words.get(0))] = Long.parseLong(words.get(1));
      }
    }
  }

  /** Commits the branches that are in doubt there, and returns whether there were any. */
  boolean judge(Path restored, StoreOptions options) throws IOException, BadRoundException {
    try (Engine engine = LevelDbEngine.openReadOnly(restored, options.engineOptions()).engine()) {
      List<String> faults = StoreCheck.faults(engine);
      require(faults.isEmpty(), "INCONSISTENT", faults.toString());
    }
    try (MessageStore store = LevelDbMessageStore.openExisting(restored, options)) {
      boolean inDoubt = !store.dtx().list(0, 1).items().isEmpty();
      for (int writer = 0; writer < WRITERS; writer++) {
        judge(store, writer);
      }
      require(store.dtx().list(0, 1).items().isEmpty(), "PARTIAL", "an unexpected branch");
      return inDoubt;
    }
  }

  private void judge(MessageStore store, int writer) throws IOException, BadRoundException {
    long last = progress(store, writer);
    require(last >= committed[writer], "LOST", "commit " + committed[writer] + " of " + writer);
    BranchId next = BackupWorkload.branch(writer, last + 1);
    if (store.dtx().find(next).isPresent()) {
      store.dtx().commit(next);
      require(progress(store, writer) == ++last, "PARTIAL", "branch " + next);
    }
    require(last >= prepared[writer], "LOST", "prepare " + prepared[writer] + " of " + writer);
    for (int window : WINDOWS) {
      Destination queue = BackupWorkload.queue(writer, window);
      List<StoredMessage> messages =
          last == 0 && store.find(queue).isEmpty()
              ? List.of()
              : store.browse(queue, new PageRequest(0, 0, window + 1, Long.MAX_VALUE)).items();
      String place = queue + " after transaction " + last;
      require(messages.size() == Math.min(last, window), "PARTIAL", "the length of " + place);
      long number = last - messages.size();
      for (StoredMessage message : messages) {
        number++;
        require(message.header().equals(BackupWorkload.text(number)), "PARTIAL", place);
        try (InputStream body = store.openBody(message.position()).orElseThrow()) {
          Bytes sent = BackupWorkload.body(writer, number);
          require(Bytes.wrap(body.readAllBytes()).equals(sent), "ALTERED", place);
        }
      }
    }
  }

  private static long progress(MessageStore store, int writer) {
    return store
        .collections()
        .get(BackupWorkload.PROGRESS, BackupWorkload.text(writer))
        .map(number -> Long.parseLong(number.toUtf8()))
        .orElse(0L);
  }

  private static void require(boolean held, String outcome, String what) throws BadRoundException {
    if (!held) {
      throw new BadRoundException(outcome, what);
    }
  }
}
