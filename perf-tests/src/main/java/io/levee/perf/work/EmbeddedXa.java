package io.levee.perf.work;

import io.levee.perf.result.Setting;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DtxStore;
import io.levee.store.Message;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Threads that send each message in an XA branch, which is prepared and then committed. */
final class EmbeddedXa extends EmbeddedWork {
  private static final Destination QUEUE = QueueStore.queue(0);

  EmbeddedXa(String peer, Path directory, Setting setting) {
    super(peer, directory, setting);
  }

  @Override
  public Done turn(double seconds) throws Exception {
    try (QueueStore store = open()) {
      store.store().declare(QUEUE);
      DtxStore dtx = store.store().dtx();
      AtomicLong branches = new AtomicLong();
      List<Clients.Client> clients = new ArrayList<>();
      for (int thread = 0; thread < setting.get("threads"); thread++) {
        Supplier<Message> producer = store.producer(thread);
        clients.add(() -> {
          String global = "0:ffff7f000001:a7c5:674bf09e:" + branches.incrementAndGet();
          BranchId id = new BranchId(131_077, Bytes.utf8(global), Bytes.utf8(global + ":1"));
          dtx.prepare(id, store.send(QUEUE, producer, 1));
          dtx.commit(id);
          return 1;
        });
      }
      Done done = Clients.run(clients, timed(seconds), bodyBytes);
      store.expectWaiting(branches.get());
      return done;
    }
  }
}
