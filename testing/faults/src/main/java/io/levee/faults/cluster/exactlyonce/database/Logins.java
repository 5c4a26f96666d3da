package io.levee.faults.cluster.exactlyonce.database;

import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The service's two alternating users and their passwords. On H2 it is the administrator. */
public final class Logins {

  private static final List<String> USERS = List.of("blue", "green");

  private final DatabaseServer database;
  private final SqlServer server; // null for H2
  private final Map<String, String> passwords = new HashMap<>();
  private int current;
  private int issued;

  /** Creates the users. */
  public Logins(DatabaseServer database) throws IOException {
    this.database = database;
    server = database instanceof ExternalServer external ? external.process() : null;
    if (server != null) {
      for (String user : USERS) {
        server.createUser(user, newPassword(user));
      }
    }
  }

  /** Returns the current user. */
  public String user() {
    return USERS.get(current);
  }

  /** Returns the URL with the current user and its password. */
  public String url() {
    return server == null ? database.url() : server.url(user(), passwords.get(user()));
  }

  /** Makes the other user the current one. */
  public void alternate() {
    current = 1 - current;
  }

  /** Makes the server refuse the earlier {@link #url}. */
  public void changePassword() throws IOException {
    server.changePassword(user(), newPassword(user()));
  }

  private String newPassword(String user) {
    issued++;
    passwords.put(user, "password" + issued);
    return passwords.get(user);
  }
}
