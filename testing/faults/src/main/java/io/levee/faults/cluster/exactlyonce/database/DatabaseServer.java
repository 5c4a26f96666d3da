package io.levee.faults.cluster.exactlyonce.database;

import java.io.IOException;

/** A running database server that only this campaign uses. */
public interface DatabaseServer extends AutoCloseable {

  /** Returns the JDBC URL, with the user name. */
  String url();

  /** Returns the query that lists the prepared branches by name. */
  String inDoubtQuery();

  /** Ends the server without a shutdown, and waits until it has recovered. */
  default void crashAndRestart() throws IOException {
    throw new UnsupportedOperationException("Only PostgreSQL can be killed");
  }

  /** Stops the server. Its files stay. */
  @Override
  void close() throws IOException;
}
