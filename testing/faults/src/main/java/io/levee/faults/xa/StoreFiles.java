package io.levee.faults.xa;

import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.faults.check.Stores;
import io.levee.faults.history.Body;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A store that no process has open, read without a broker or a transaction manager. */
record StoreFiles(Path directory) {

  static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  static final EngineOptions ENGINE_OPTIONS = OPTIONS.engineOptions().withDiskReserve(0, 0);

  private static final int PAGE = 1_000;

  MessageStore open() {
    return LevelDbMessageStore.open(directory, OPTIONS);
  }

  List<String> prepared() {
    try (MessageStore store = open()) {
      return store.dtx().list(0, PAGE).items().stream().map(Object::toString).toList();
    }
  }

  /** Returns the messages of all lanes. A queue that was never used has none. */
  List<Item> read(String queue) {
    try (MessageStore store = open()) {
      return Stores.messages(store, Destination.queue(queue)).stream()
          .map(message -> Body.read(queue, store.readBody(message).toArray()))
          .toList();
    }
  }

  /** Returns each dead letter of a channel, with the reason. */
  List<Map.Entry<Item, String>> deadLetters(String channel) {
    List<Map.Entry<Item, String>> letters = new ArrayList<>();
    try (MessageStore store = open()) {
      long after = 0;
      for (boolean more = true; more; ) {
        var page = store.deadLetters().list(channel, after, PAGE);
        for (var letter : page.items()) {
          letters.add(
              Map.entry(Body.read(store.readBody(letter.message()).toArray()), letter.reason()));
          after = letter.message().position().sequence();
        }
        more = page.more();
      }
    }
    return letters;
  }

  /** Records the orders and invoices as consumed, and runs the store's own check. */
  void audit(History history) {
    history.consumed(XaOrders.AUDIT, read(XaOrders.ORDERS));
    history.consumed(XaOrders.AUDIT, read(XaOrders.INVOICES));
    Stores.faults(directory).forEach(fault -> history.report(Finding.INCONSISTENT, fault));
  }

  /** Ends each prepared branch as an operator would, who reads the decisions in {@code log}. */
  void forceOutcomes(Path log) throws IOException, XAException {
    Set<String> decided = Decisions.in(log);
    try (MessageStore store = open();
        XaSession session = new XaResourceManager(store).openSession()) {
      for (Xid xid : session.resource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN)) {
        BranchId branch =
            new BranchId(
                xid.getFormatId(),
                Bytes.copyOf(xid.getGlobalTransactionId()),
                Bytes.copyOf(xid.getBranchQualifier()));
        if (decided.contains(Decisions.fileOf(xid))) {
          store.dtx().forceCommit(branch, receipt -> {});
        } else {
          store.dtx().forceRollback(branch);
        }
      }
    }
  }
}
