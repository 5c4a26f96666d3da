package io.levee.perf.work;

import io.levee.perf.peer.LogPeer;
import io.levee.perf.peer.LogPeers;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The {@code threads} of one group share the messages of a log, and append as many. */
final class LogGroups implements Work {

  private final String contestant;
  private final Path directory;
  private final int members;
  private final int bodyBytes;
  private LogPeer log;

  LogGroups(String contestant, Path directory, Setting setting) {
    this.contestant = contestant;
    this.directory = directory;
    this.members = setting.get("threads");
    this.bodyBytes = setting.get("bytes");
  }

  @Override
  public void prepare() throws Exception {
    log = LogPeers.open(contestant, directory, new Payload(bodyBytes));
  }

  @Override
  public boolean ready() throws Exception {
    log.clear();
    return true;
  }

  @Override
  public Done turn(double seconds) throws Exception {
    List<Clients.Client> clients = new ArrayList<>();
    for (int number = 0; number < members; number++) {
      LogPeer.GroupMember member = log.member();
      clients.add(member::work);
    }
    return Clients.run(clients, Plan.seconds(seconds), bodyBytes);
  }

  @Override
  public void close() throws IOException {
    if (log != null) {
      log.close();
    }
  }
}
