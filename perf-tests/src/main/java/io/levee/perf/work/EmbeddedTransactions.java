package io.levee.perf.work;

import io.levee.perf.result.Setting;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Message;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Threads that share one queue. Each sends a {@code batch} in one commit, then reads the oldest
 * batch and acknowledges it in another, so the backlog stays constant. Each round has a new store
 * with {@code waiting} messages, unless {@code keptMessages} are loaded once for all rounds.
 */
final class EmbeddedTransactions extends EmbeddedWork {
  private static final Destination QUEUE = QueueStore.queue(0);

  private final int keptMessages;

  EmbeddedTransactions(String peer, Path directory, Setting setting) {
    super(peer, directory, setting);
    keptMessages = setting.get("keptMessages", 0);
  }

  @Override
  public void prepare() throws Exception {
    if (keptMessages > 0) {
      try (QueueStore store = open()) {
        store.load(QUEUE, keptMessages);
        store.expectWaiting(keptMessages);
        settle(keptMessages);
      }
    }
  }

  @Override
  public boolean ready() throws Exception {
    return keptMessages == 0 && super.ready();
  }

  @Override
  public Done turn(double seconds) throws Exception {
    int batch = setting.get("batch");
    try (QueueStore store = open()) {
      if (keptMessages == 0) {
        store.load(QUEUE, setting.get("waiting"));
      }
      DestinationInfo info = store.store().find(QUEUE).orElseThrow();
      AtomicLong claimed = new AtomicLong(info.lastSequence() - info.messageCount());
      List<Clients.Client> clients = new ArrayList<>();
      for (int thread = 0; thread < setting.get("threads"); thread++) {
        Supplier<Message> producer = store.producer(thread);
        clients.add(() -> {
          store.send(QUEUE, producer, batch).commit();
          store.consume(QUEUE, claimed.getAndAdd(batch), batch, sequence -> false);
          return batch;
        });
      }
      Done done = Clients.run(clients, timed(seconds), bodyBytes);
      store.expectWaiting(info.messageCount());
      return done.with("message_us", done.seconds() * 1e6 / done.operations())
          .with("waiting_messages", (double) info.messageCount());
    }
  }
}
