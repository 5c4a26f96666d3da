package io.levee.spring;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.transport.vm.VMTransportFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;

/** The URL and credentials with which Spring's JMS support connects to the broker. */
class BrokerConnection {

  static final String BROKER_URL = "spring.activemq.broker-url";

  private static final Logger LOG = LoggerFactory.getLogger(BrokerConnection.class);
  private static final Pattern VM_HOST = Pattern.compile("(?<=vm://)[^?,)/]+");

  /**
   * A client otherwise waits 30 s each time that it tries a machine that is down. With a {@code
   * nested.} option instead, it would no longer try the address that has failed last.
   */
  private static final String CONNECT_TIMEOUT = "connectionTimeout=1000";

  private static final Pattern ADDRESS = Pattern.compile("(?<=[(,])[+\\w]+://[^,()]+(?=.*\\))");

  /** Other transports, such as {@code http}, would refuse the option. */
  private static final Pattern SOCKETS_ONLY =
      Pattern.compile("failover:(//)?\\(((tcp|ssl|nio|auto)[+\\w]*://[^,()]+,?)+\\)(\\?.+)?");

  private final String url;
  private final Environment environment;

  BrokerConnection(String url, Environment environment) {
    this.url = url;
    this.environment = environment;
  }

  /** Returns the configured URL with this context's private address for its broker's name. */
  static String embeddedUrl(BrokerSlot slot, Environment environment) {
    String url = environment.getProperty(BROKER_URL);
    if (url == null) {
      return "vm://" + slot.vmHost() + "?create=false";
    }
    return VM_HOST
        .matcher(url)
        .replaceAll(host -> Matcher.quoteReplacement(resolve(host.group(), slot)));
  }

  private static String resolve(String host, BrokerSlot slot) {
    // BROKERS has those that a client's URL created in passing, such as Spring Boot's default one.
    boolean namesAnother =
        BrokerSlot.isForeignBroker(host) && !VMTransportFactory.BROKERS.containsKey(host);
    if (VmNameResolver.matches(host, slot.brokerName()) && !namesAnother) {
      return slot.vmHost();
    }
    LOG.warn(
        "{} names vm://{}, but this context's broker is '{}'. Messages sent there do not reach"
            + " levee.directory. Remove the property to use this context's broker.",
        BROKER_URL,
        host,
        slot.brokerName());
    return host;
  }

  /**
   * Returns the configured URL, with a connect timeout unless it has one. The leader may be in
   * another process, so there is no default.
   */
  static String clusterUrl(Environment environment) {
    String url = environment.getProperty(BROKER_URL, "");
    if (url.isBlank() || url.contains("vm:")) {
      throw new InvalidConfigurationPropertyValueException(
          BROKER_URL,
          url,
          "With replication, only the leader runs a broker. Set spring.activemq.broker-url to the"
              + " connectors of all nodes, such as"
              + " failover:(tcp://mq1:61616,tcp://mq2:61616,tcp://mq3:61616)?maxReconnectDelay=100&jms.sendTimeout=120000.");
    }
    if (!SOCKETS_ONLY.matcher(url).matches() || url.contains("connectionTimeout=")) {
      return url;
    }
    return ADDRESS
        .matcher(url)
        .replaceAll(
            address -> "$0" + (address.group().contains("?") ? "&" : "?") + CONNECT_TIMEOUT);
  }

  public String getBrokerUrl() {
    return url;
  }

  public String getUser() {
    return environment.getProperty("spring.activemq.user");
  }

  public String getPassword() {
    return environment.getProperty("spring.activemq.password");
  }
}
