package io.levee.faults.cluster.exactlyonce;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The faults of {@code --consumer}. All but {@link #KILL} are database events. */
enum ConsumerFault {
  /** SIGKILL of the service. */
  KILL,
  /** The server ends the session of one job in its commit. */
  DROPPED_COMMIT,
  /** A clean shutdown of the database. */
  RESTART,
  /** The database ends without a shutdown. */
  CRASH,
  /** The service comes back from a kill as the other user. */
  USER_CHANGE,
  /** The server ends every session of the service. */
  DROPPED_CONNECTIONS,
  /** Both are killed, and the database starts after the service. */
  LATE_START,
  /** The password changes and the sessions end, before the service has the new password. */
  PASSWORD_CHANGE;

  static List<ConsumerFault> databaseEvents() {
    return Arrays.stream(values()).filter(fault -> fault != KILL).toList();
  }

  boolean alwaysKills() {
    return this == KILL || this == USER_CHANGE || this == LATE_START;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
