package io.levee.faults.xa;

import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.transaction.xa.XAResource;

/** The embedded store. */
final class StoreMessages implements Messages {

  private static final Destination ORDERS_QUEUE = Destination.queue(ORDERS);
  private static final Destination BOOKINGS_QUEUE = Destination.queue(BOOKINGS);

  /** From here on a body is streamed into the store before the transaction takes it. */
  private static final int STREAMED_BYTES = 1 << 20;

  private record Order(long number, Position position) {}

  private final MessageStore store;
  private final XaResourceManager resources;
  private final Queue<Order> offered = new ConcurrentLinkedQueue<>();

  StoreMessages(Path directory) {
    EngineOptions options = StoreOptions.DEFAULT.engineOptions().withDiskReserve(0, 0);
    store =
        LevelDbMessageStore.open(
            new HaltingEngine(LevelDbEngine.open(directory, options).engine()),
            StoreOptions.DEFAULT.withDiskReserveBytes(0));
    resources = new XaResourceManager(store);
  }

  @Override
  public void offer(int count) {
    store.declare(ORDERS_QUEUE);
    store.declare(BOOKINGS_QUEUE);
    StoreTransaction work = store.begin();
    for (int number = 1; number <= count; number++) {
      work.enqueue(ORDERS_QUEUE, message(Body.ofOrder(number).toBytes()));
    }
    work.commit()
        .outcomes()
        .forEach(
            stored -> offered.add(new Order(offered.size() + 1L, stored.position().orElseThrow())));
  }

  @Override
  public Messages.Desk openDesk() {
    return new Desk(resources.openSession());
  }

  @Override
  public XAResource recoveryResource() {
    return new AskedResource(NAME, resources.openSession().resource());
  }

  @Override
  public void close() {
    store.close();
  }

  private final class Desk implements Messages.Desk {

    private final XaSession session;
    private final XAResource resource;
    private Order taken;

    Desk(XaSession session) {
      this.session = session;
      resource = new AskedResource(NAME, session.resource());
    }

    @Override
    public XAResource resource() {
      return resource;
    }

    @Override
    public OptionalLong takeOrder() {
      taken = offered.poll();
      if (taken == null) {
        return OptionalLong.empty();
      }
      session.transaction().acknowledge(taken.position());
      return OptionalLong.of(taken.number());
    }

    @Override
    public void book(Body booking) {
      session.transaction().enqueue(BOOKINGS_QUEUE, message(booking.toBytes()));
    }

    @Override
    public void rolledBack() {
      offered.add(taken);
    }
  }

  private Message message(byte[] body) {
    return body.length < STREAMED_BYTES
        ? Message.of(Bytes.EMPTY, Bytes.wrap(body))
        : Message.of(Bytes.EMPTY, stream(body));
  }

  private Content stream(byte[] body) {
    try (ContentWriter writer = store.newContent()) {
      writer.write(body, 0, body.length);
      return writer.finish();
    }
  }
}
