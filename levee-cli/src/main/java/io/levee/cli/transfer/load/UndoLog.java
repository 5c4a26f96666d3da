package io.levee.cli.transfer.load;

import io.levee.activemq.admin.OfflineStore;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.JsonLinesReader;
import io.levee.cli.transfer.format.JsonLinesWriter;
import io.levee.cli.transfer.format.JsonObject;
import io.levee.cli.transfer.format.OptionFields;
import io.levee.cli.transfer.format.ToolCollections;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.ProgressListener;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.topic.TopicInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Records in the store how to remove what an import adds. Each entry is committed before the change
 * that it undoes, and undoing an entry twice has no further effect. Removing the log completes the
 * import.
 */
final class UndoLog {

  private static final int PAGE = 1_000;

  private enum Action {
    REMOVE,
    TRUNCATE,
    UNSUBSCRIBE,
    CLEAR_RETAINED,
    DELETE_ITEM,
    RESET_LOG_TOPIC,
    REMOVE_JOBS,
    REMOVE_DELAYED
  }

  private final LevelDbMessageStore store;
  private final OfflineStore offline;
  private long entries;

  UndoLog(LevelDbMessageStore store, OfflineStore offline) {
    this.store = store;
    this.offline = offline;
  }

  void begin() {
    store.collections().remove(ToolCollections.UNDO);
    store.collections().declare(ToolCollections.UNDO);
  }

  /** Removes the log durably, together with a sync of all earlier commits. */
  void end() {
    store.flush();
    store.collections().remove(ToolCollections.UNDO);
  }

  void beforeCreating(Address address) throws IOException {
    commit(entry(Action.REMOVE, address));
  }

  void beforeExtending(DestinationInfo info) throws IOException {
    commit(
        entry(Action.TRUNCATE, Address.of(info.destination())).put("after", info.lastSequence()));
  }

  void beforeDelaying(Destination queue) throws IOException {
    commit(
        entry(Action.REMOVE_DELAYED, Address.of(queue)).put("after", store.delayedJobs().mark()));
  }

  void beforeSubscribing(Destination topic, Bytes name) throws IOException {
    commit(entry(Action.UNSUBSCRIBE, Address.of(topic)).put("name", name));
  }

  void beforeRetaining(Destination destination) throws IOException {
    commit(entry(Action.CLEAR_RETAINED, Address.of(destination)));
  }

  void beforeFilling(TopicInfo unused) throws IOException {
    commit(
        entry(Action.RESET_LOG_TOPIC, new Address(Address.Kind.LOG, unused.name()))
            .put("options", OptionFields.of(unused.options())));
  }

  void beforeScheduling(String scheduler, long mark) throws IOException {
    commit(
        entry(Action.REMOVE_JOBS, new Address(Address.Kind.COLLECTION, scheduler))
            .put("after", mark));
  }

  /** The entry for a new item, which the caller commits with the item or before it. */
  Consumer<StoreTransaction> beforePutting(Address collection, Bytes key) throws IOException {
    return put(entry(Action.DELETE_ITEM, collection).put("key", key));
  }

  private static JsonObject entry(Action action, Address address) {
    return new JsonObject().put("action", action).put("address", address.toString());
  }

  private Consumer<StoreTransaction> put(JsonObject entry) throws IOException {
    Bytes key = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(entries++).array());
    Bytes value = JsonLinesWriter.toBytes(entry);
    return transaction -> transaction.put(ToolCollections.UNDO, key, value);
  }

  private void commit(JsonObject entry) throws IOException {
    apply(put(entry));
  }

  private void apply(Consumer<StoreTransaction> work) {
    StoreTransaction transaction = store.begin();
    work.accept(transaction);
    transaction.commit(CommitDurability.BUFFERED);
  }

  /** Undoes every entry and removes the log, if there is one. */
  void undo(ProgressListener progress) throws IOException {
    long total =
        store.collections().find(ToolCollections.UNDO).map(CollectionInfo::count).orElse(0L);
    ItemRequest request = ItemRequest.first(PAGE);
    for (long done = 0; done < total; ) {
      for (Item item : store.collections().browse(ToolCollections.UNDO, request).items()) {
        progress.progress("Undoing the import", done++, total);
        undo(JsonLinesReader.parse(item.value()));
        request = request.after(item.key());
      }
    }
    end();
  }

  private void undo(Fields entry) throws IOException {
    Address address = Address.parse(entry.text("address")).orElseThrow();
    String name = address.name();
    switch (entry.required("action").constant(Action.class)) {
      case REMOVE -> remove(address);
      case TRUNCATE -> truncate(address.toDestination(), entry.count("after"));
      case UNSUBSCRIBE ->
          store.subscriptions().unsubscribe(address.toDestination(), entry.bytes("name"));
      case CLEAR_RETAINED ->
          store
              .find(address.toDestination())
              .ifPresent(
                  info -> apply(transaction -> transaction.clearRetained(info.destination())));
      case DELETE_ITEM ->
          store
              .collections()
              .find(name)
              .ifPresent(
                  info -> apply(transaction -> transaction.delete(name, entry.bytes("key"))));
      case RESET_LOG_TOPIC -> {
        store.topics().drop(name);
        store.topics().create(name, entry.required("options").object(OptionFields::topic));
      }
      case REMOVE_JOBS -> offline.openJobs(name).removeAfter(entry.count("after"));
      case REMOVE_DELAYED ->
          store
              .find(address.toDestination())
              .ifPresent(info ->
                  store.delayedJobs().removeAfter(info.destination(), entry.count("after")));
    }
  }

  private void remove(Address address) {
    switch (address.kind()) {
      case LOG -> store.topics().drop(address.name());
      case COLLECTION -> store.collections().remove(address.name());
      case QUEUE, TOPIC, CHANNEL -> store.remove(address.toDestination());
    }
  }

  private void truncate(Destination destination, long lastSequence) {
    int lanes = store.find(destination).map(info -> info.options().lanes()).orElse(0);
    for (int lane = 0; lane < lanes; lane++) {
      List<StoredMessage> page =
          store.browse(destination, PageRequest.after(lastSequence, PAGE).inLane(lane)).items();
      while (!page.isEmpty()) {
        List<Position> positions = page.stream().map(StoredMessage::position).toList();
        apply(transaction -> positions.forEach(transaction::acknowledge));
        long after = positions.getLast().sequence();
        page = store.browse(destination, PageRequest.after(after, PAGE).inLane(lane)).items();
      }
    }
  }
}
