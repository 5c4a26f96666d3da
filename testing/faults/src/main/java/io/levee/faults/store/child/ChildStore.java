package io.levee.faults.store.child;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.nio.file.Path;
import java.util.Optional;

/** The steps that both kinds of child process take, each reported as an event. */
public final class ChildStore {

  private ChildStore() {}

  public static Optional<MessageStore> open(Path directory, StoreSettings settings) {
    try {
      MessageStore store = LevelDbMessageStore.open(directory, settings.options());
      ChildOutput.print(Event.Type.OPENED);
      return Optional.of(store);
    } catch (StoreException e) {
      ChildOutput.print(Event.Type.OPEN_REFUSED, e.toString());
      return Optional.empty();
    }
  }

  /** Returns whether the workload's queues and collection are there. */
  static boolean declare(MessageStore store) {
    try {
      QueueWriter.declare(store);
      return true;
    } catch (StoreException e) {
      boolean rejected = e.category() == StoreException.Category.RETRY;
      ChildOutput.print(rejected ? Event.Type.REJECTED : Event.Type.FAILED, "declare 0 " + e);
      return false;
    }
  }

  static void close(MessageStore store) {
    try {
      store.close();
      ChildOutput.print(Event.Type.CLOSED);
    } catch (StoreException e) {
      ChildOutput.print(Event.Type.CLOSED, e.toString());
    }
  }
}
