package io.levee.narayana.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a branch runs. It is logged with the commit decision, so that recovery can tell a branch
 * that has committed from one that it cannot see.
 *
 * @param address the JDBC URL without credentials and options
 * @param system what a server shares with its replicas and copies; empty if unknown
 * @param instance what only this server has; empty if unknown
 * @param serverMillis the server's time before the branch began; 0 if unknown
 */
public record Location(
    String user, String address, String system, String instance, long serverMillis) {

  private static final String VERSION = "levee-1";

  /** Returns the logged form without the time, which the caller appends. */
  String prefix() {
    return Stream.of(VERSION, user, address, system, instance)
        .map(field -> URLEncoder.encode(field, UTF_8) + " ")
        .collect(Collectors.joining());
  }

  /** Reads the logged form. Returns empty for any other text, and for null, which 1.0.0 logged. */
  public static Optional<Location> parse(String logged) {
    if (logged == null || !logged.matches(VERSION + "( \\S*){4} -?\\d{1,18}")) {
      return Optional.empty();
    }
    String[] field =
        Arrays.stream(logged.split(" "))
            .map(text -> URLDecoder.decode(text, UTF_8))
            .toArray(String[]::new);
    return Optional.of(
        new Location(field[1], field[2], field[3], field[4], Long.parseLong(field[5])));
  }

  static String addressOf(String url) {
    return url.replaceAll("(?i)(password|pwd)=[^;&),]*", "")
        .replaceFirst("(?s)[?;].*", "")
        .replaceFirst("(?s)(//|:thin:|:oci:).*@", "$1");
  }

  @Override
  public String toString() {
    return "%s as user %s%s"
        .formatted(address, user, instance.isEmpty() ? "" : " (server " + instance + ")");
  }
}
