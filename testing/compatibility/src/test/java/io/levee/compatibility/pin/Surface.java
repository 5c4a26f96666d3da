package io.levee.compatibility.pin;

import java.nio.file.Path;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/** A group of public names. Each is observed as lines of text, one fact per line. */
enum Surface {
  COMMANDS,
  JSON_FIELDS,
  STORE_RESULTS,
  ARCHIVE_RESULTS,
  CLUSTER_RESULTS,
  BROKER_RESULTS,
  BEAN_PROPERTIES,
  SPRING_PROPERTIES,
  JMX,
  REPLICATION_JMX,
  METERS,
  PROMETHEUS,
  HTTP_ROUTES,
  CHART_VALUES,
  ERROR_CODES,
  SHELL;

  String fileName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-') + ".txt";
  }

  /** Observes the build on the class path, using an empty directory for stores. */
  SortedSet<String> observe(Path scratch) throws Exception {
    return new TreeSet<>(
        switch (this) {
          case COMMANDS -> CommandPins.commands();
          case JSON_FIELDS -> JsonPins.outputs(scratch);
          case STORE_RESULTS -> StoreResultPins.results(scratch);
          case ARCHIVE_RESULTS -> StoreResultPins.archiveResults(scratch);
          case CLUSTER_RESULTS -> ClusterResultPins.results(scratch);
          case BROKER_RESULTS -> BrokerResultPins.results(scratch);
          case BEAN_PROPERTIES -> AdapterPins.beanProperties();
          case SPRING_PROPERTIES -> LibraryPins.springProperties();
          case JMX -> AdapterPins.jmx(scratch);
          case REPLICATION_JMX -> AdapterPins.replicationJmx(scratch);
          case METERS -> LibraryPins.meters(scratch);
          case PROMETHEUS -> MonitorPins.metrics(scratch);
          case HTTP_ROUTES -> MonitorPins.routes(scratch);
          case CHART_VALUES -> ChartPins.values();
          case ERROR_CODES -> LibraryPins.errorCodes();
          case SHELL -> ShellPins.answers(scratch);
        });
  }
}
