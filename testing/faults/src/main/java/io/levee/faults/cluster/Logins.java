package io.levee.faults.cluster;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.security.SimpleAuthenticationPlugin;

/** The user names and passwords of brokers that refuse anonymous clients. */
public final class Logins {

  private Logins() {}

  /** Returns the options that make a client log in, to append to a URL's query. */
  public static String urlOptions(String user) {
    return "&jms.userName=" + user + "&jms.password=" + password(user);
  }

  static void require(BrokerService broker, List<String> users) {
    SimpleAuthenticationPlugin logins = new SimpleAuthenticationPlugin();
    logins.setUserPasswords(
        users.stream().collect(Collectors.toMap(user -> user, Logins::password)));
    logins.setUserGroups(Map.of());
    BrokerPlugin[] others = Objects.requireNonNullElse(broker.getPlugins(), new BrokerPlugin[0]);
    broker.setPlugins(
        Stream.concat(Stream.of(others), Stream.of(logins)).toArray(BrokerPlugin[]::new));
  }

  private static String password(String user) {
    return user + "-password";
  }
}
