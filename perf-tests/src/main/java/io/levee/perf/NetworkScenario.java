package io.levee.perf;

import io.levee.faults.system.Network;
import io.levee.faults.system.Prerequisites;
import io.levee.system.ClusterBuilder;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.SelfSignedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import picocli.CommandLine.Option;

/** A scenario that can give each broker a network namespace, as its machine. */
abstract class NetworkScenario extends Scenario {

  private static final String IN_NAMESPACE = "--in-namespace";

  final Network network = new Network();

  @Option(names = IN_NAMESPACE, hidden = true)
  private boolean inNamespace;

  private SelfSignedKey key;

  /** The machines' network is built in a new namespace, so this machine's own is never changed. */
  final Integer callInNamespace() throws Exception {
    if (!inNamespace) {
      Prerequisites.requireRoot("ip", "unshare", "nsenter");
      Launcher java = Launcher.java(List.of(), Main.class).wrapper(List.of("unshare", "--net"));
      try (ChildProcess child =
          java.arguments(commandLine()).arguments(IN_NAMESPACE).inheritIo().start()) {
        return child.waitFor();
      }
    }
    try (network) {
      network.create(ClusterBuilder.NODE_IDS);
      return super.call();
    }
  }

  /** Puts each broker on its machine, with an {@code ssl} connector that this JVM trusts. */
  final ClusterBuilder onMachines(ClusterBuilder nodes, Workplace workplace) throws IOException {
    if (key == null) {
      List<String> hosts = ClusterBuilder.NODE_IDS.stream().map(network::host).toList();
      key = new SelfSignedKey(Files.createDirectories(workplace.fresh("key")), hosts);
      key.useInThisJvm();
    }
    return nodes
        .hosts(network::host)
        .wrappers(network::enter)
        .connectors("ssl")
        .jvmOptions(key.jvmOptions());
  }
}
