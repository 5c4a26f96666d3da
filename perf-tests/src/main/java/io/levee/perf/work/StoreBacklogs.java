package io.levee.perf.work;

import io.levee.perf.peer.Payload;
import io.levee.perf.peer.StorePeer;
import io.levee.perf.peer.StorePeers;
import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * One client adds messages to a queue with a backlog of {@code waiting}, and consumes the oldest. A
 * round in a new process also reports the time from the open to the first message. With {@code
 * messages} per round, every open has the same amount to recover.
 */
final class StoreBacklogs implements Work {

  private final String contestant;
  private final Path directory;
  private final Setting setting;
  private StorePeer store;
  private StorePeer.Backlog backlog;
  private boolean openedInTurn;

  StoreBacklogs(String contestant, Path directory, Setting setting) {
    this.contestant = contestant;
    this.directory = directory;
    this.setting = setting;
  }

  @Override
  public void prepare() throws Exception {
    Payload payload = new Payload(setting.get("bytes"));
    store = StorePeers.open(contestant, directory, payload, StoreTuning.options(setting));
    backlog = store.backlog(setting.get("waiting"));
  }

  @Override
  public Done turn(double seconds) throws Exception {
    if (store != null) {
      return work(seconds);
    }
    openedInTurn = true;
    long begin = System.nanoTime();
    prepare();
    backlog.pass();
    double opening = (System.nanoTime() - begin) / 1e6;
    return work(seconds).with("open_ms", opening);
  }

  @Override
  public boolean isCountedWhole() {
    return !openedInTurn;
  }

  private Done work(double seconds) throws Exception {
    int messages = setting.get("messages", 0);
    Plan plan = messages > 0 ? Plan.messages(messages) : Plan.seconds(seconds);
    Done done = Clients.run(List.of(this::pass), plan, setting.get("bytes"));
    backlog.settle();
    return done;
  }

  private int pass() {
    backlog.pass();
    return 1;
  }

  @Override
  public void close() throws IOException {
    if (store != null) {
      store.close();
    }
  }
}
