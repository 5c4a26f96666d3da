package io.levee.faults.swarm;

import io.levee.engine.IndexType;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** The store through its Java API. */
final class EmbeddedFrontEnd implements FrontEnd {

  private final LevelDbMessageStore store;
  private final boolean identities;
  private long lastCommit;

  EmbeddedFrontEnd(Path directory, Settings settings, boolean skipDamaged) {
    this(LevelDbMessageStore.open(directory, options(settings, skipDamaged)), settings);
  }

  EmbeddedFrontEnd(LevelDbMessageStore store, Settings settings) {
    this.store = store;
    this.identities = settings.identities();
  }

  /** Returns the options of a running store. */
  static StoreOptions options(Settings settings, boolean skipDamaged) {
    return options(settings)
        .withDiskReserveBytes(settings.reserveBytes())
        .withSkipDamagedMessages(skipDamaged);
  }

  static StoreOptions options(Settings settings) {
    return StoreOptions.DEFAULT
        .withIndex(IndexType.valueOf(settings.index().toUpperCase(Locale.ROOT)))
        .withWriteBufferBytes(settings.writeBufferBytes())
        .withInlineBytes(settings.inlineBytes())
        .withChunkBytes(settings.chunkBytes())
        .withLogValueBytes(settings.logValueBytes())
        .withDiskReserveBytes(0)
        .withHousekeepingIntervalMillis(Settings.HOUSEKEEPING_MILLIS);
  }

  @Override
  public List<String> commit(Transaction work, Consumer<Seen> received) {
    StoreTransaction transaction = store.begin();
    for (Transaction.Send send : work.sends()) {
      Destination queue = Destination.queue(send.queue());
      if (store.find(queue).isEmpty()) {
        store.declare(queue);
      }
      Message message =
          Message.of(
              Bytes.utf8(Bodies.marker(send.id())),
              Bytes.wrap(Bodies.body(send.id(), send.size())));
      transaction.enqueue(
          queue,
          identities ? message.withIdentity(MessageIdentity.of("swarm", send.id())) : message);
    }
    for (Transaction.Receive receive : work.receives()) {
      Destination queue = Destination.queue(receive.queue());
      List<StoredMessage> oldest =
          store.browse(queue, PageRequest.first(receive.skip() + receive.count())).items();
      int first = Math.max(0, oldest.size() - receive.count());
      for (StoredMessage message : oldest.subList(first, oldest.size())) {
        received.accept(seen(store, queue, message));
        transaction.consume(message.position());
      }
    }
    CommitDurability durability =
        work.buffered() ? CommitDurability.BUFFERED : CommitDurability.SYNC;
    lastCommit = transaction.commit(durability).commitNumber();
    return List.of();
  }

  @Override
  public long lastCommit() {
    return lastCommit;
  }

  @Override
  public void read(Consumer<Seen> reader) {
    for (DestinationInfo info : store.destinations()) {
      long after = 0;
      Page<StoredMessage> page;
      do {
        page = store.browse(info.destination(), PageRequest.after(after, 100));
        for (StoredMessage message : page.items()) {
          reader.accept(seen(store, info.destination(), message));
          after = message.position().sequence();
        }
      } while (page.more());
    }
  }

  static Seen seen(MessageStore store, Destination queue, StoredMessage message) {
    return new Seen(
        queue.name(),
        Bodies.id(message.header().toUtf8()),
        Bodies.digest(store.readBody(message).toArray()));
  }

  @Override
  public void close() {
    store.close();
  }
}
