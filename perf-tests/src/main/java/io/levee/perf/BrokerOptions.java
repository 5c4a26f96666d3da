package io.levee.perf;

import io.levee.leveldb.StoreOptions;
import io.levee.system.ClusterBuilder;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The settings of the broker processes in {@code failover} and {@code replication}. */
final class BrokerOptions {

  private static final int SHOWN_LOG_LINES = 30;

  @Option(
      names = "--jvm",
      paramLabel = "OPTION",
      description = "A JVM option for the brokers, after -Xmx512m. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--adapter",
      paramLabel = "NAME=VALUE",
      description = "A property of the replicated brokers' adapter. Repeatable.")
  private Map<String, String> properties = new LinkedHashMap<>();

  /** Three nodes. */
  ClusterBuilder replicated(Path directory) {
    ClusterBuilder builder = withDefaults(directory);
    properties.forEach(builder::adapter);
    return builder;
  }

  /** One broker on a single store. */
  ClusterBuilder single(Path directory) {
    return withDefaults(directory).unreplicated();
  }

  /** Undoes the shortcuts that the fault campaigns take. */
  private ClusterBuilder withDefaults(Path directory) {
    return TestCluster.in(directory)
        .defaultJvm()
        .adapter("diskReserve", StoreOptions.DEFAULT.diskReserveBytes())
        .jvmOptions("-Xmx512m")
        .jvmOptions(jvmOptions.toArray(String[]::new));
  }

  /** Prints the end of each node's log, which is deleted with the run's directory. */
  static void printLogs(TestCluster cluster) throws IOException {
    for (TestBroker node : cluster.nodes()) {
      if (Files.exists(node.log())) {
        List<String> lines = Files.readAllLines(node.log());
        System.err.println("The end of " + node.log() + ":");
        lines.stream()
            .skip(Math.max(0, lines.size() - SHOWN_LOG_LINES))
            .forEach(System.err::println);
      }
    }
  }
}
