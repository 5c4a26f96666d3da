package io.levee.faults.cluster.exactlyonce.database;

import java.io.IOException;

/** A running database server that only this campaign uses. */
public interface DatabaseServer extends AutoCloseable {

  /** Returns the JDBC URL, with the administrator's name. */
  String url();

  /** Returns the query that lists the prepared branches, with their names in its last column. */
  String inDoubtQuery();

  /** Stops the server. Its files stay. */
  @Override
  void close() throws IOException;
}
