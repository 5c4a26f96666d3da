package io.levee.faults.cluster;

import io.levee.faults.system.Signals;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One node of a {@link BrokerCluster}. It can be killed and started again. Thread-safe. */
public final class BrokerProcess {

  static final String ADAPTER_DIRECTORY = "levee";

  private static final AtomicLong ACTIVATIONS = new AtomicLong();

  private final String id;
  private final Map<String, String> urls;
  private final Path directory;
  private final Path log;
  private final Launcher launcher;

  private ChildProcess process;
  private CompletableFuture<Void> output;
  private boolean paused;
  private volatile long activation;
  private volatile CompletableFuture<Void> dropped = new CompletableFuture<>();

  BrokerProcess(String id, Map<String, String> urls, Path directory, Path log, Launcher launcher) {
    this.id = id;
    this.urls = Map.copyOf(urls);
    this.directory = directory;
    this.log = log;
    this.launcher = launcher.errorsTo(log);
  }

  /** Returns the node id. */
  public String id() {
    return id;
  }

  /** Returns the {@code tcp://} URL for clients. It is the same after a restart. */
  public String url() {
    return url("tcp");
  }

  /** Returns the URL of a connector that {@link ClusterBuilder#connectors} has added. */
  public String url(String scheme) {
    return Objects.requireNonNull(urls.get(scheme), scheme);
  }

  /** Returns the adapter's directory. */
  public Path directory() {
    return directory.resolve(ADAPTER_DIRECTORY);
  }

  /** Returns the log of all starts of this node, with the faults that were injected. */
  public Path log() {
    return log;
  }

  /** Starts the process and returns at once. */
  public synchronized void start() throws IOException {
    if (process != null) {
      throw new IllegalStateException("Node " + id + " is started already. Kill or stop it first.");
    }
    note("start");
    process = launcher.start();
    output =
        process.readInBackground(this::read).whenComplete((nothing, failure) -> activation = 0);
  }

  private void read(String line) {
    if (line.equals(BrokerMain.ACTIVE)) {
      activation = ACTIVATIONS.incrementAndGet();
    } else if (line.equals(BrokerMain.INACTIVE)) {
      activation = 0;
    } else if (line.startsWith(BrokerMain.DROPPED)) {
      dropped.complete(null);
    }
    note(line);
  }

  /** Returns the running process. */
  public synchronized ProcessHandle handle() {
    if (process == null) {
      throw new IllegalStateException("Node " + id + " is not started");
    }
    return process.handle();
  }

  /** Returns whether the broker serves clients, as far as it knows, and is not paused. */
  public boolean isActive() {
    return activation() > 0;
  }

  /** Is higher for a broker that became active later, and 0 if this one is not active. */
  synchronized long activation() {
    return paused ? 0 : activation;
  }

  /** Returns whether the node was started, and not killed or stopped since. */
  public synchronized boolean isStarted() {
    return process != null;
  }

  /** Returns whether the process has ended without {@link #kill} or {@link #stop}. */
  public synchronized boolean hasCrashed() {
    return process != null && !process.isAlive();
  }

  /** Sends SIGSTOP and waits until all threads have stopped. */
  public synchronized void pause() throws IOException, InterruptedException {
    Signals.suspend(List.of(handle()));
    paused = true;
    note("SIGSTOP");
  }

  /** Sends SIGCONT. */
  public synchronized void resume() throws IOException {
    note("SIGCONT");
    Signals.resume(handle());
    paused = false;
  }

  /** Resets the sockets of all clients, as a network fault does, and waits until that is done. */
  public synchronized void dropConnections() throws IOException {
    dropped = new CompletableFuture<>();
    process.sendLine(BrokerMain.DROP_CONNECTIONS);
    dropped.orTimeout(BrokerCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Sends SIGKILL and waits for the end. Does nothing if the node is not started. */
  public synchronized void kill() {
    if (process != null) {
      process.kill();
      awaitEnd();
      note("SIGKILL");
    }
  }

  /** Sends SIGTERM and waits for the end. */
  public synchronized void stop() throws InterruptedException {
    note("SIGTERM");
    handle().destroy();
    if (!process.endsWithin(BrokerCluster.TIMEOUT)) {
      throw new CampaignFailure("Node " + id + " did not stop after SIGTERM. See " + log);
    }
    awaitEnd();
  }

  private void awaitEnd() {
    output.join();
    process = null;
    paused = false;
  }

  /** Appends a line to the node's log. */
  public void note(String text) {
    String line = LocalTime.now(ZoneId.systemDefault()) + " [campaign] " + text + "\n";
    try {
      Files.writeString(log, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + log, e);
    }
  }

  @Override
  public String toString() {
    return id;
  }
}
