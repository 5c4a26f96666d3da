package io.levee.activemq.admin;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The value of {@code monitorAddress}. */
public record MonitorAddress(String host, int port) {

  private static final Pattern FORMAT =
      Pattern.compile("(?:([\\w.-]+|\\[[\\w:.%]+]):)?([1-9][0-9]{0,4})");

  /** Parses {@code port}, which means loopback, or {@code host:port}. */
  public static MonitorAddress parse(String text) {
    Matcher parts = FORMAT.matcher(text.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
      throw new IllegalArgumentException(
          "monitorAddress must be a port from 1 to 65535 or host:port, such as 9161 or 0.0.0.0:9161, not '%s'"
              .formatted(text));
    }
    String host = parts.group(1) == null ? "127.0.0.1" : parts.group(1);
    return new MonitorAddress(host, Integer.parseInt(parts.group(2)));
  }

  InetSocketAddress resolve() {
    return new InetSocketAddress(host, port);
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
