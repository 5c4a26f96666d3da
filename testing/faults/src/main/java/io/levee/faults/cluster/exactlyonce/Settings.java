package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import java.util.List;

/** The parameters of one run. The header of {@code scripts/exactly-once} explains them. */
record Settings(
    Topology topology,
    DatabaseType database,
    int kills,
    int managerKills,
    int timeouts,
    boolean delayed,
    long seed,
    String brokerClassPath,
    List<String> workerJvmOptions) {}
