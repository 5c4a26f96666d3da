package io.levee.perf.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Counts the TCP payload of open connections on this machine, with the {@code ss} command. */
public final class TcpTraffic {

  private static final Pattern COUNTER = Pattern.compile("\\bbytes_(?:acked|received):(\\d+)");

  private TcpTraffic() {}

  /** The bytes in both directions of the connections that were accepted on {@code ports}. */
  public static long bytes(List<Integer> ports) throws IOException, InterruptedException {
    String filter =
        ports.stream().map(port -> "sport = :" + port).collect(Collectors.joining(" or "));
    Process ss;
    try {
      ss = new ProcessBuilder("ss", "-tinH", filter).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new IOException("Cannot run ss to count network bytes. Install iproute2.", e);
    }
    String output = new String(ss.getInputStream().readAllBytes(), UTF_8);
    if (ss.waitFor() != 0) {
      throw new IOException("ss failed: " + output.strip());
    }
    return sum(output);
  }

  static long sum(String output) {
    return COUNTER.matcher(output).results().mapToLong(m -> Long.parseLong(m.group(1))).sum();
  }
}
