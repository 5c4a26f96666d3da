package io.levee.system;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.security.SimpleAuthenticationPlugin;

/**
 * A broker that, under {@code scripts/on-activemq --logins}, authenticates each connection as
 * {@link #USER}. A test's own authentication plug-in takes precedence.
 */
public class LoginBrokerService extends BrokerService {

  /** An environment variable, so that forked brokers inherit it. */
  public static final boolean ENABLED = Boolean.parseBoolean(System.getenv("LEVEE_TEST_LOGINS"));

  public static final String USER = "tester";

  /** For clients that cannot connect without a name, such as ActiveMQ's STOMP client. */
  public static final String PASSWORD = "secret";

  /** The plug-in is listed only during this call, because tests replace and inspect the list. */
  @Override
  protected Broker addInterceptors(Broker broker) throws Exception {
    List<BrokerPlugin> plugins = plugins();
    if (!ENABLED || plugins.stream().anyMatch(SimpleAuthenticationPlugin.class::isInstance)) {
      return super.addInterceptors(broker);
    }
    SimpleAuthenticationPlugin logins = new SimpleAuthenticationPlugin();
    logins.setUserPasswords(Collections.singletonMap(USER, PASSWORD));
    logins.setUserGroups(Map.of(USER, Set.of()));
    logins.setAnonymousAccessAllowed(true);
    logins.setAnonymousUser(USER);
    // Levee's filters are the first and the last, and an operator's plug-ins are between them.
    plugins.add(Math.min(1, plugins.size()), logins);
    setPlugins(plugins.toArray(BrokerPlugin[]::new));
    try {
      return super.addInterceptors(broker);
    } finally {
      List<BrokerPlugin> remaining = plugins();
      remaining.remove(logins);
      setPlugins(remaining.toArray(BrokerPlugin[]::new));
    }
  }

  private List<BrokerPlugin> plugins() {
    return new ArrayList<>(getPlugins() == null ? List.of() : List.of(getPlugins()));
  }
}
