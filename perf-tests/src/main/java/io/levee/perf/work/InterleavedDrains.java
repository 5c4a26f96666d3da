package io.levee.perf.work;

import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.result.Setting;
import java.nio.file.Path;

/** Each round drains a new {@link InterleavedBacklog} completely, however long that takes. */
final class InterleavedDrains extends BrokerWork {

  private InterleavedBacklog backlog;

  InterleavedDrains(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
    BrokerPeers.requireActiveMq(contestant, "an interleaved backlog");
  }

  @Override
  public boolean ready() throws Exception {
    backlog = new InterleavedBacklog(setting());
    backlog.fill(broker().clients());
    return true;
  }

  @Override
  public Done turn(double seconds) throws Exception {
    long begin = System.nanoTime();
    backlog.drain(broker().clients());
    return Done.of(backlog.consumed(), (System.nanoTime() - begin) / 1e9, 0);
  }
}
