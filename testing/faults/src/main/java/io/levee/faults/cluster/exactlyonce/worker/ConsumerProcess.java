package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.faults.cluster.exactlyonce.worker.CommitPause.Aim;
import io.levee.system.ClusterFailure;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** The campaign's handle on a {@link ConsumerMain}, across its restarts. Used by one thread. */
public final class ConsumerProcess implements AutoCloseable {

  /**
   * What every start has in common.
   *
   * @param attempts the number of failed attempts after which an order is dead-lettered
   */
  public record Setup(String classPath, ConsumerMain.Mode mode, long maxRunMillis, int attempts) {}

  /** Longer than the two minutes between recovery scans. */
  public static final Duration PROGRESS_LIMIT = Duration.ofMinutes(3);

  /** Narayana's timers keep their defaults, because the time to recover is under test. */
  private static final List<String> JVM_OPTIONS =
      List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

  private final Setup setup;
  private final Path directory;
  private final boolean hasEvents;
  private ChildProcess child;
  private int starts;

  /** Starts nothing yet. For a run with database events, the first start ages the store. */
  public ConsumerProcess(Setup setup, Path directory, boolean hasEvents) {
    this.setup = setup;
    this.directory = directory;
    this.hasEvents = hasEvents;
  }

  /** Returns once the store is open, which is just before Narayana starts. */
  public void start(String url) throws IOException, InterruptedException {
    starts++;
    child =
        Launcher.java(setup.classPath(), JVM_OPTIONS, ConsumerMain.class)
            .arguments(directory.toString(), url, setup.mode().name())
            .arguments(Long.toString(setup.maxRunMillis()), Integer.toString(setup.attempts()))
            .arguments(Boolean.toString(hasEvents))
            .errorsTo(log())
            .start();
    expect(ConsumerMain.OPENED, "open its store");
  }

  /** Waits until Narayana and the consumer have started. */
  public void awaitConsuming() throws InterruptedException {
    expect(ConsumerMain.CONSUMING, "start Narayana");
  }

  /** Waits until a job has paused there, and returns its database session. */
  public long pause(Aim aim) throws IOException, InterruptedException {
    child.sendLine("%s %s %s".formatted(ConsumerMain.PAUSE, aim.point(), aim.sharedRow()));
    return Long.parseLong(expect(ConsumerMain.PAUSED, "bring a job to " + aim));
  }

  /** Lets the paused job continue. */
  public void resume() throws IOException {
    child.sendLine(ConsumerMain.RESUME);
  }

  /** Makes the running process open its new connections with another URL. */
  public void connectTo(String url) throws IOException {
    child.sendLine(ConsumerMain.CONNECT + " " + url);
  }

  /** Lets the process empty its queue and exit. */
  public void stop() throws IOException, InterruptedException {
    child.sendLine(ConsumerMain.STOP);
    if (!child.endsWithin(PROGRESS_LIMIT) || child.waitFor() != 0) {
      throw failure("empty its queue and exit");
    }
  }

  public void kill() {
    child.kill();
  }

  public boolean isAlive() {
    return child.isAlive();
  }

  /** Returns the log of the latest start. */
  public Path log() {
    return directory.resolve("consumer-%03d.log".formatted(starts));
  }

  /** Returns the error for a goal that the process has missed. */
  public ClusterFailure failure(String goal) {
    return new ClusterFailure("The consumer did not %s. See %s".formatted(goal, log()));
  }

  /** Returns the rest of the next line that starts with {@code word}. */
  private String expect(String word, String goal) throws InterruptedException {
    try {
      for (String line; (line = child.readLine(PROGRESS_LIMIT)) != null; ) {
        if (line.startsWith(word)) {
          return line.substring(word.length()).strip();
        }
      }
      throw failure(goal);
    } catch (TimeoutException e) {
      throw new ClusterFailure(failure(goal).getMessage(), e);
    }
  }

  @Override
  public void close() {
    if (child != null) {
      kill();
    }
  }
}
