package io.levee.perf.peer;

import java.util.List;
import java.util.Optional;

/** What peers need from their environment. */
public final class Participation {

  /** The system property with the JDBC URL of a PostgreSQL database. */
  public static final String POSTGRESQL = "levee.perf.postgresql";

  /** Chronicle Queue uses JDK internals, and would report its use over the network. */
  private static final List<String> CHRONICLE =
      List.of(
          "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
          "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
          "--add-opens=java.base/java.io=ALL-UNNAMED",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "-Dchronicle.analytics.disable=true",
          "-Dchronicle.disk.monitor.disable=true");

  private Participation() {}

  /** Returns why a peer cannot take part; empty if it can. */
  public static Optional<String> obstacle(String contestant) {
    return isElsewhere(contestant) && System.getProperty(POSTGRESQL) == null
        ? Optional.of("set the system property " + POSTGRESQL + " to a JDBC URL to include it")
        : Optional.empty();
  }

  /** Whether a peer's store runs outside the measured process. */
  public static boolean isElsewhere(String contestant) {
    return contestant.equals(Named.of(BrokerPeers.JDBC_POSTGRESQL));
  }

  /** Returns the JVM options that a peer needs; most need none. */
  public static List<String> jvmOptions(String contestant) {
    if (contestant.equals(Named.of(LogPeers.CHRONICLE))) {
      return CHRONICLE;
    }
    return isElsewhere(contestant)
        ? List.of("-D" + POSTGRESQL + "=" + System.getProperty(POSTGRESQL))
        : List.of();
  }
}
