package io.levee.system;

import io.levee.system.TestBroker.Setup;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.security.SimpleAuthenticationPlugin;

/** The user names and passwords of brokers that refuse anonymous clients. */
public final class Logins {

  private Logins() {}

  /** Returns the options that make a client log in, to append to a URL's query. */
  public static String urlOptions(String user) {
    return "&jms.userName=" + user + "&jms.password=" + password(user);
  }

  static Setup<BrokerService> require(List<String> users) {
    return broker -> {
      SimpleAuthenticationPlugin logins = new SimpleAuthenticationPlugin();
      logins.setUserPasswords(
          users.stream().collect(Collectors.toMap(user -> user, Logins::password)));
      logins.setUserGroups(Map.of());
      Setups.addPlugin(broker, logins);
    };
  }

  private static String password(String user) {
    return user + "-password";
  }
}
