package io.levee.compatibility.upgrade;

import io.levee.store.cluster.Peer;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Three broker processes, each of which can be restarted with another release. */
final class MixedCluster implements AutoCloseable {

  private static final String ARGUMENT_FILE = "release.args";
  private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

  private final Path directory;
  private final TestCluster brokers;

  MixedCluster(Path directory) throws IOException {
    this.directory = directory;
    // All nodes get the same options, so each reads its class path from its working directory.
    brokers =
        TestCluster.in(directory)
            .wrappers(id -> List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", home(id).toString()))
            .jvmOptions("@" + ARGUMENT_FILE, "-Dorg.slf4j.simpleLogger.log.io.levee=info")
            // The test's time is mostly that of starting JVMs.
            .jvmOptions("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote")
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
            .with(Setups.SCHEDULER)
            .with(CodeSource.reportTo(CodeSource.FILE))
            .adapter("raftLogRetention", "1mb")
            // A starting JVM on a busy machine must not cause an election.
            .adapter("electionTimeoutMillis", 4_000)
            .build();
  }

  private Path home(String id) {
    return directory.resolve("home-" + id);
  }

  TestCluster brokers() {
    return brokers;
  }

  /** The value of {@code --peers}. */
  String peers() {
    return brokers.peers().stream().map(Peer::toString).collect(Collectors.joining(","));
  }

  /** Returns at once. */
  void start(TestBroker node, Release release) throws IOException {
    Files.writeString(
        Files.createDirectories(home(node.id())).resolve(ARGUMENT_FILE),
        "-cp \"" + release.classPath() + "\"");
    node.note("release: " + release.name());
    node.launch();
  }

  /** Restarts a follower, and waits until it has caught up. */
  void restart(TestBroker node, Release release) throws IOException, InterruptedException {
    node.terminate();
    start(node, release);
    brokers.awaitCaughtUp();
  }

  void transferTo(TestBroker node) throws InterruptedException {
    brokers.admin().transfer(node.id(), TestCluster.TIMEOUT);
    brokers.awaitActiveAmong(List.of(node));
  }

  long commitIndex() {
    return brokers.status().orElseThrow().leader().orElseThrow().commitIndex();
  }

  /** Waits until {@code node} can no longer send the entries up to {@code index}. */
  void awaitPurged(TestBroker node, long index) throws InterruptedException {
    File log = node.directory().resolve("raft").toFile();
    brokers.await("node " + node + " to purge entry " + index, () -> firstIndex(log) > index);
  }

  /** Unlike {@code Files.walk}, this tolerates files that the node deletes meanwhile. */
  private static long firstIndex(File file) {
    Matcher segment = SEGMENT.matcher(file.getName());
    long first = segment.matches() ? Long.parseLong(segment.group(1)) : Long.MAX_VALUE;
    File[] children = file.listFiles();
    for (File child : children == null ? new File[0] : children) {
      first = Math.min(first, firstIndex(child));
    }
    return first;
  }

  /** Waits until the last format that {@code leader} has logged is {@code format}. */
  void awaitFormat(TestBroker leader, int format) throws InterruptedException {
    String prefix = "uses replication format ";
    brokers.await(
        "node " + leader + " to use format " + format,
        () -> {
          String log = log(leader);
          return log.startsWith(prefix + format, log.lastIndexOf(prefix));
        });
  }

  Path codeSource(TestBroker node) throws IOException {
    return CodeSource.read(home(node.id()).resolve(CodeSource.FILE));
  }

  private static String log(TestBroker node) {
    try {
      return Files.readString(node.log());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    brokers.close();
  }
}
