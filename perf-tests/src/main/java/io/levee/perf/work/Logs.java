package io.levee.perf.work;

import io.levee.perf.peer.LogPeer;
import io.levee.perf.peer.LogPeers;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * So many {@code messages} are appended to an empty log, which is what is counted, and read again;
 * then single ones are appended for a while, and each is timed until a reader who waits has it.
 */
final class Logs implements Work {

  private final String contestant;
  private final Path directory;
  private final long messages;
  private final int bodyBytes;
  private LogPeer log;

  Logs(String contestant, Path directory, Setting setting) {
    this.contestant = contestant;
    this.directory = directory;
    this.messages = setting.get("messages");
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
    long begin = System.nanoTime();
    log.append(messages);
    double appending = (System.nanoTime() - begin) / 1e9;
    double replaying = replay();
    Done followed = follow(seconds);
    return new Done(
        messages,
        appending,
        (messages + followed.operations()) * bodyBytes,
        followed.nanos(),
        followed.stalls(),
        Map.of("replayed_per_second", messages / replaying),
        Map.of());
  }

  /** Answers how many seconds it took, the second time: the first finds the disk still busy. */
  private double replay() throws Exception {
    long begin = 0;
    for (int time = 0; time < 2; time++) {
      begin = System.nanoTime();
      long read = log.replay();
      if (read != messages) {
        throw new IllegalStateException(
            "replayed %d messages, expected %d".formatted(read, messages));
      }
    }
    return (System.nanoTime() - begin) / 1e9;
  }

  @Override
  public boolean isCountedWhole() {
    return false;
  }

  private Done follow(double seconds) throws Exception {
    Semaphore arrived = new Semaphore(0);
    Clients.Client client =
        () -> {
          log.append(1);
          arrived.acquire();
          return 1;
        };
    AutoCloseable following = log.follow(arrived::release);
    try {
      return Clients.run(List.of(client), Plan.seconds(seconds), bodyBytes);
    } finally {
      following.close();
    }
  }

  @Override
  public void close() throws IOException {
    if (log != null) {
      log.close();
    }
  }
}
