package io.levee.cli.cluster;

import io.levee.cli.option.TlsArguments;
import io.levee.leveldb.cluster.Cluster;
import io.levee.store.PlainText;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin with the options that say how to reach a cluster. */
final class Connection {

  @Option(
      names = "--peers",
      paramLabel = "LIST",
      description =
          "One or more nodes as id=host:port, separated by commas (default: LEVEE_PEERS).")
  private String peers;

  @Mixin private TlsArguments tls;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Returns an admin client, which the caller closes. */
  ClusterAdmin open() throws IOException {
    return Cluster.admin(tls.apply(peers()));
  }

  private ClusterOptions peers() {
    String list = peers == null ? System.getenv("LEVEE_PEERS") : peers;
    if (list == null) {
      throw new ParameterException(
          spec.commandLine(), "Give --peers id=host:port,... or set LEVEE_PEERS");
    }
    try {
      return ClusterOptions.of(list);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(),
          (peers == null ? "LEVEE_PEERS: " : "") + PlainText.of(e.getMessage()));
    }
  }
}
