package io.levee.perf.work;

import io.levee.perf.peer.LeveeTopic;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/** Appends to a peer's log, and reads it with one reader or with a consumer group. */
final class Logs implements Work {

  private static final int NO_GROUP = -1;

  private final String contestant;
  private final Path directory;
  private final long messages;
  private final int members;
  private final int bodyBytes;
  private LeveeTopic log;

  private Logs(String contestant, Path directory, Setting setting, long messages, int members) {
    this.contestant = contestant;
    this.directory = directory;
    this.messages = messages;
    this.members = members;
    this.bodyBytes = setting.get("bytes");
  }

  /**
   * Measures the append of {@code messages} to an empty log, and their replay. Then it times single
   * messages from the append to a waiting reader.
   */
  static Logs replayed(String contestant, Path directory, Setting setting) {
    return new Logs(contestant, directory, setting, setting.get("messages"), NO_GROUP);
  }

  /** The {@code threads} of one consumer group share the messages, and append as many. */
  static Logs shared(String contestant, Path directory, Setting setting) {
    return new Logs(contestant, directory, setting, 0, setting.get("threads"));
  }

  @Override
  public void prepare() throws Exception {
    log = new LeveeTopic(contestant, directory, new Payload(bodyBytes));
  }

  @Override
  public boolean ready() throws Exception {
    log.clear();
    return true;
  }

  @Override
  public Done turn(double seconds) throws Exception {
    return members == NO_GROUP ? appendAndReplay(seconds) : share(seconds);
  }

  private Done share(double seconds) throws Exception {
    List<Clients.Client> clients = new ArrayList<>();
    for (int number = 0; number < members; number++) {
      clients.add(log.member()::getAsInt);
    }
    return Clients.run(clients, Plan.seconds(seconds), bodyBytes);
  }

  private Done appendAndReplay(double seconds) throws Exception {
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

  /** Returns the seconds of a second replay, because the disk is still busy during the first. */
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
    return members != NO_GROUP;
  }

  private Done follow(double seconds) throws Exception {
    Semaphore arrived = new Semaphore(0);
    Clients.Client client =
        () -> {
          log.append(1);
          arrived.acquire();
          return 1;
        };
    try (var _ = log.follow(arrived::release)) {
      return Clients.run(List.of(client), Plan.seconds(seconds), bodyBytes);
    }
  }

  @Override
  public void close() throws IOException {
    if (log != null) {
      log.close();
    }
  }
}
