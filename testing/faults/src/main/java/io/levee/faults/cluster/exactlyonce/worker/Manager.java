package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.narayana.Narayana;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The transaction managers. Each runs in a worker process, with its own node id and log. */
public enum Manager {
  NARAYANA,
  SPRING;

  /** Returns the node id. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the directory of the transaction log, in the directory of a run. */
  public Path transactionLog(Path directory) {
    return directory.resolve(id() + "-transactions");
  }

  /** Returns the names of the worker's sessions, grouped by connection. */
  List<List<String>> connections() {
    return List.of(List.of(id() + "-1a", id() + "-1b"), List.of(id() + "-2"));
  }

  /** Returns the names of the worker's sessions. */
  public List<String> sessions() {
    return connections().stream().flatMap(List::stream).toList();
  }

  Demarcation demarcation(Narayana narayana) {
    return this == SPRING ? new SpringDemarcation(narayana) : new NarayanaDemarcation(narayana);
  }
}
