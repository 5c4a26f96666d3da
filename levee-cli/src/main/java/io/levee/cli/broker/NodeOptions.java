package io.levee.cli.broker;

import io.levee.cli.option.Counts;
import io.levee.cli.option.TlsArguments;
import io.levee.store.PlainText;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ReplicaOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin with the options that make the broker a node of a replicated store. */
final class NodeOptions {

  @Option(
      names = "--node-id",
      paramLabel = "ID",
      description = "Run as this node of a replicated store. Needs --peers.")
  private String nodeId;

  @Option(
      names = "--peers",
      paramLabel = "LIST",
      description = "All nodes as id=host:port, separated by commas. These are not client ports.")
  private String peers;

  @Option(
      names = "--election-timeout",
      paramLabel = "MILLIS",
      converter = Counts.class,
      description = "Least time without a leader before an election (default: 1000).")
  private Integer electionTimeoutMillis;

  @Mixin private TlsArguments tls;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Spec(Spec.Target.SELF)
  private CommandSpec own;

  /** Returns the node's settings, or empty for a single store. */
  Optional<ReplicaOptions> replica() throws IOException {
    List<OptionSpec> given = spec.commandLine().getParseResult().matchedOptions();
    if (Collections.disjoint(given, own.options())) {
      return Optional.empty();
    }
    if (nodeId == null || peers == null) {
      throw new ParameterException(
          spec.commandLine(), "A replicated store needs both --node-id and --peers");
    }
    try {
      ReplicaOptions options = ReplicaOptions.of(nodeId, tls.apply(ClusterOptions.of(peers)));
      return Optional.of(
          electionTimeoutMillis == null
              ? options
              : options.withElectionTimeout(Duration.ofMillis(electionTimeoutMillis)));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), PlainText.of(e.getMessage()), e);
    }
  }
}
