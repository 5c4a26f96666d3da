package io.levee.perf.process;

import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Counts the TCP payload of open connections on this machine, with the {@code ss} command. */
public final class TcpTraffic {

  private static final Pattern COUNTER = Pattern.compile("\\bbytes_(?:acked|received):(\\d+)");

  private TcpTraffic() {}

  /** The bytes in both directions of the connections that were accepted on {@code ports}. */
  public static long bytes(List<Integer> ports) throws IOException {
    String filter =
        ports.stream().map(port -> "sport = :" + port).collect(Collectors.joining(" or "));
    try {
      return sum(Launcher.of("ss", "-tinH", filter).run());
    } catch (IOException e) {
      throw new IOException(
          "Cannot count network bytes with ss, from iproute2: " + e.getMessage(), e);
    }
  }

  static long sum(String output) {
    return COUNTER.matcher(output).results().mapToLong(m -> Long.parseLong(m.group(1))).sum();
  }
}
