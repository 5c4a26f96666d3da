package io.levee.conformance;

import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A network of its own for each process, where the machine allows it: tests listen on fixed ports.
 *
 * @param prefix what stands before a command; nothing when all share one network
 */
record Network(List<String> prefix) {

  private static final String WITH_LOOPBACK = "ip link set lo up && exec \"$@\"";

  static Network ofThisMachine() {
    Optional<Network> own =
        Stream.of("-n", "-rn")
            .map(option -> List.of("unshare", option, "sh", "-c", WITH_LOOPBACK, "sh"))
            .map(Network::new)
            .filter(Network::works)
            .findFirst();
    return own.orElse(new Network(List.of()));
  }

  boolean isShared() {
    return prefix.isEmpty();
  }

  private boolean works() {
    try {
      Launcher.of("true").wrapper(prefix).run();
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
