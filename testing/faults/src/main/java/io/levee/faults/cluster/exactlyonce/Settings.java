package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import io.levee.faults.cluster.exactlyonce.worker.Manager;
import io.levee.system.Logins;
import java.util.List;
import java.util.stream.Stream;

/** The parameters of one run. The header of {@code scripts/exactly-once} explains them. */
record Settings(
    Topology topology,
    DatabaseType database,
    int kills,
    int managerKills,
    int timeouts,
    boolean delayed,
    boolean logins,
    long seed,
    String brokerClassPath,
    List<String> workerJvmOptions) {

  /** The user of all clients but the workers, which log in with their manager's name. */
  static final String CLERK = "clerk";

  /** Returns the users that the brokers admit, or none without logins. */
  List<String> users() {
    return logins
        ? Stream.concat(Stream.of(CLERK), Stream.of(Manager.values()).map(Manager::name)).toList()
        : List.of();
  }

  /** Returns the URL options with which {@code user} connects. */
  String login(String user) {
    return logins ? Logins.urlOptions(user) : "";
  }
}
