package io.levee.perf.work;

import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Payload;
import io.levee.perf.peer.StorePeer;
import io.levee.perf.peer.StorePeers;
import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Producers that each store one message at a time, and wait for its fsync. */
final class StoreSends implements Work {

  private final String contestant;
  private final Path directory;
  private final int producers;
  private final int bodyBytes;
  private final StoreOptions options;
  private StorePeer store;

  StoreSends(String contestant, Path directory, Setting setting) {
    this.contestant = contestant;
    this.directory = directory;
    this.producers = setting.get("threads");
    this.bodyBytes = setting.get("bytes");
    this.options = StoreTuning.options(setting);
  }

  @Override
  public void prepare() throws Exception {
    store = StorePeers.open(contestant, directory, new Payload(bodyBytes), options);
  }

  @Override
  public Done turn(double seconds) throws Exception {
    store.figures(); // discards the earlier metrics
    List<Clients.Client> clients = new ArrayList<>();
    for (int number = 0; number < producers; number++) {
      StorePeer.Producer producer = store.producer(number);
      clients.add(producer::send);
    }
    return Clients.run(clients, Plan.seconds(seconds), bodyBytes).with(store.figures());
  }

  @Override
  public void close() throws IOException {
    if (store != null) {
      store.close();
    }
  }
}
