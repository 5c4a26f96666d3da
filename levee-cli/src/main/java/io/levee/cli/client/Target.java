package io.levee.cli.client;

import io.levee.cli.option.DestinationNames;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options that name a broker and one of its destinations. */
public final class Target {

  /** Other users can read a process's arguments, but not its environment. */
  private static final Map<String, String> TLS_PROPERTIES =
      Map.of(
          "LEVEE_BROKER_TRUST_STORE", "javax.net.ssl.trustStore",
          "LEVEE_BROKER_TRUST_STORE_PASSWORD", "javax.net.ssl.trustStorePassword",
          "LEVEE_BROKER_KEY_STORE", "javax.net.ssl.keyStore",
          "LEVEE_BROKER_KEY_STORE_PASSWORD", "javax.net.ssl.keyStorePassword");

  @Option(
      names = "--url",
      defaultValue = "tcp://127.0.0.1:61616",
      description =
          "Broker URL or HOST:PORT (default: ${DEFAULT-VALUE}). To log in, set LEVEE_BROKER_USER and"
              + " LEVEE_BROKER_PASSWORD. For ssl://, set LEVEE_BROKER_TRUST_STORE and"
              + " LEVEE_BROKER_TRUST_STORE_PASSWORD, and for a client certificate"
              + " LEVEE_BROKER_KEY_STORE and LEVEE_BROKER_KEY_STORE_PASSWORD.")
  private String url;

  @ArgGroup(multiplicity = "1")
  private DestinationName name;

  /** Either a queue or a JMS topic. */
  private static final class DestinationName {
    @Option(
        names = "--queue",
        paramLabel = "NAME",
        converter = DestinationNames.Queue.class,
        required = true,
        description = "A queue: NAME or queue://NAME.")
    private String queue;

    @Option(
        names = "--topic",
        paramLabel = "NAME",
        converter = DestinationNames.Topic.class,
        required = true,
        description = "A JMS topic: NAME or topic://NAME.")
    private String topic;
  }

  ActiveMQDestination destination() {
    return name.queue == null ? new ActiveMQTopic(name.topic) : new ActiveMQQueue(name.queue);
  }

  /** For messages, and so without passwords. */
  String url() {
    return withoutPasswords(url);
  }

  /** Masks the passwords of any broker URL that {@code text} quotes. */
  public static String withoutPasswords(String text) {
    return text.replaceAll("(?i)(password=)[^&\\s]*", "$1***")
        .replaceAll("(://[^/:@\\s]*:)[^/@\\s]*@", "$1***@");
  }

  /** Connections whose sends and acknowledgements return when the broker has confirmed them. */
  ActiveMQConnectionFactory connections() {
    return connections(ActiveMQConnectionFactory::new);
  }

  ActiveMQConnectionFactory connections(Function<String, ActiveMQConnectionFactory> kind) {
    TLS_PROPERTIES.forEach((variable, property) ->
        Optional.ofNullable(System.getenv(variable))
            .ifPresent(value -> System.setProperty(property, value)));
    ActiveMQConnectionFactory factory;
    try {
      factory = confirmed(kind.apply(url.matches("[\\w.-]+:\\d+") ? "tcp://" + url : url));
    } catch (IllegalArgumentException e) {
      if (url().equals(url)) {
        throw e;
      }
      // Without the cause, which quotes the URL.
      throw new IllegalArgumentException(
          "The broker URL is invalid. Percent-encode its password, or set LEVEE_BROKER_PASSWORD.");
    }
    if (factory.getUserName() == null) { // unless the URL names a user
      factory.setUserName(System.getenv("LEVEE_BROKER_USER"));
    }
    if (factory.getPassword() == null) {
      factory.setPassword(System.getenv("LEVEE_BROKER_PASSWORD"));
    }
    return factory;
  }

  /** As {@link #connections}, for the broker at {@code url}. */
  public static ActiveMQConnectionFactory confirmed(String url) {
    return confirmed(new ActiveMQConnectionFactory(url));
  }

  private static ActiveMQConnectionFactory confirmed(ActiveMQConnectionFactory factory) {
    factory.setWatchTopicAdvisories(false);
    factory.setSendAcksAsync(false);
    return factory;
  }
}
