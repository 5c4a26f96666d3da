package io.levee.faults.embedded.child;

import io.levee.faults.check.Prefix;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The store through its Java API. */
final class EmbeddedFrontEnd implements FrontEnd {

  private static final long STANDBY_MILLIS = 1_000;

  private final LevelDbMessageStore store;
  private final boolean identities;

  EmbeddedFrontEnd(Path home, Settings settings, Optional<Path> archive)
      throws InterruptedException {
    StoreOptions options =
        settings
            .options()
            .withDiskReserveBytes(settings.get(Setting.RESERVE_BYTES))
            .withSkipDamagedMessages(settings.is(Setting.SKIP_DAMAGED));
    if (archive.isPresent()) {
      options = options.withArchive(settings.archive(archive.get()));
    }
    store = open(home, options, settings.is(Setting.STANDBY));
    identities = settings.is(Setting.IDENTITIES);
  }

  private static LevelDbMessageStore open(Path home, StoreOptions options, boolean standby)
      throws InterruptedException {
    while (true) {
      try {
        return LevelDbMessageStore.open(home, options);
      } catch (StoreException e) {
        if (!standby || e.code() != StoreException.Code.DIRECTORY_LOCKED) {
          throw e;
        }
        Output.print(StoreChild.STANDBY + ": " + e.getMessage());
        Thread.sleep(STANDBY_MILLIS);
      }
    }
  }

  @Override
  public Client newClient(String writer, String producer) {
    return new Transactions(writer + ".", producer);
  }

  private final class Transactions implements Client {

    private final String owner;
    private final String producer;
    private long sequence;
    private StoreTransaction transaction;

    Transactions(String owner, String producer) {
      this.owner = owner;
      this.producer = producer;
    }

    @Override
    public void begin(Optional<String> branch) {
      transaction = store.begin();
    }

    @Override
    public Optional<String> send(String name, String id, byte[] body, long delayMillis) {
      Destination queue = Destination.queue(name);
      if (store.find(queue).isEmpty()) {
        store.declare(queue);
      }
      Message message = Message.of(Bytes.utf8(Names.marker(id)), Bytes.wrap(body));
      if (identities) {
        message = message.withIdentity(MessageIdentity.of(producer, ++sequence));
      }
      if (delayMillis == 0) {
        transaction.enqueue(queue, message);
      } else if (delayMillis % 2 == 0) {
        transaction.enqueueAfter(queue, message, delayMillis);
      } else {
        transaction.enqueueAt(queue, message, Names.dueMillis(id));
      }
      return Optional.empty();
    }

    @Override
    public boolean put(String name, byte[] value) {
      if (store.collections().find(Names.ITEMS).isEmpty()) {
        store.collections().declare(Names.ITEMS);
      }
      transaction.put(Names.ITEMS, Bytes.utf8(Names.marker(name)), Bytes.wrap(value));
      return true;
    }

    @Override
    public List<Prefix.Cell> receive(String name, int count, int skip, boolean present)
        throws IOException {
      Destination queue = Destination.queue(name);
      List<StoredMessage> own = new ArrayList<>();
      long after = 0;
      for (boolean more = store.find(queue).isPresent(); more && own.size() < skip + count; ) {
        Page<StoredMessage> page =
            store.browse(queue, PageRequest.after(after, 2 * (skip + count)));
        for (StoredMessage message : page.items()) {
          if (own.size() < skip + count
              && Names.find(message.header().toArray())
                  .filter(id -> id.startsWith(owner))
                  .isPresent()) {
            own.add(message);
          }
          after = message.position().sequence();
        }
        more = page.more();
      }
      List<Prefix.Cell> received = new ArrayList<>();
      for (StoredMessage message : own.subList(Math.max(0, own.size() - count), own.size())) {
        received.add(Contents.cell(store, queue, message));
        Contents.requireDue(received.getLast(), message.storedAtMillis());
        if (count % 2 == 0) {
          transaction.acknowledge(message.position());
        } else {
          transaction.consume(message.position());
        }
      }
      return received;
    }

    @Override
    public long end(Prefix.Mode mode, String branch) {
      BranchId xid = new BranchId(1, Bytes.utf8(Names.marker(branch)), Bytes.utf8("1"));
      return switch (mode) {
        case SYNC -> transaction.commit(CommitDurability.SYNC).commitNumber();
        case BUFFERED -> transaction.commit(CommitDurability.BUFFERED).commitNumber();
        case COMMIT -> store.dtx().commit(xid).commitNumber();
        case PREPARE -> {
          store.dtx().prepare(xid, transaction);
          yield 0;
        }
        case ROLLBACK -> {
          store.dtx().rollback(xid);
          yield 0;
        }
      };
    }

    @Override
    public boolean isRejection(Exception failure, boolean ending) {
      return failure instanceof StoreException e && e.category() == StoreException.Category.RETRY;
    }
  }

  @Override
  public LevelDbMessageStore store() {
    return store;
  }

  @Override
  public void readQueues(Contents contents) {
    contents.readQueues(false);
  }

  @Override
  public boolean hasStopped() {
    return !store.status().failure().isEmpty();
  }

  @Override
  public void close() {
    store.close();
  }
}
