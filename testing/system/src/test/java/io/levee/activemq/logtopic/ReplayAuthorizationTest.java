package io.levee.activemq.logtopic;

import static io.levee.Jms.receive;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.ReplayCase;
import io.levee.store.topic.TopicInfo;
import jakarta.jms.Connection;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.jaas.GroupPrincipal;
import org.apache.activemq.security.AuthenticationUser;
import org.apache.activemq.security.AuthorizationPlugin;
import org.apache.activemq.security.DefaultAuthorizationMap;
import org.apache.activemq.security.SimpleAuthenticationPlugin;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay creates and reveals nothing that its user has no right to, in either plug-in order. */
final class ReplayAuthorizationTest extends ReplayCase {

  private boolean logPluginFirst;

  /** Anonymous clients may do anything. The user "reader" may read all but the secret topics. */
  @Override
  public void configure(BrokerService toBeStarted) {
    SimpleAuthenticationPlugin users =
        new SimpleAuthenticationPlugin(
            List.of(new AuthenticationUser("reader", "test", "readers")));
    users.setAnonymousAccessAllowed(true);
    Set<Object> anonymous = Set.of(new GroupPrincipal("anonymous"));
    AuthorizationPlugin rights =
        new AuthorizationPlugin(
            new DefaultAuthorizationMap() {
              @Override
              public Set<Object> getAdminACLs(ActiveMQDestination topic) {
                return AdvisorySupport.isAdvisoryTopic(topic) ? getReadACLs(topic) : anonymous;
              }

              @Override
              public Set<Object> getWriteACLs(ActiveMQDestination topic) {
                return anonymous;
              }

              @Override
              public Set<Object> getReadACLs(ActiveMQDestination topic) {
                return topic.getPhysicalName().contains("secret")
                    ? anonymous
                    : Set.of(new GroupPrincipal("anonymous"), new GroupPrincipal("readers"));
              }
            });
    toBeStarted.setPlugins(
        logPluginFirst
            ? new BrokerPlugin[] {plugin, users, rights}
            : new BrokerPlugin[] {users, rights, plugin});
  }

  private Connection connectReader(boolean first) throws Exception {
    logPluginFirst = first;
    restart();
    send(session, "news.secret", "hidden");
    send(session, "news.public", "visible");
    broker.removeDestination(new ActiveMQTopic("news.secret"));
    broker.removeDestination(new ActiveMQTopic("news.public"));
    return connect("?jms.userName=reader&jms.password=test");
  }

  private List<String> topics() throws Exception {
    return Stream.of(broker.getBroker().getDestinations())
        .filter(topic -> !AdvisorySupport.isAdvisoryTopic(topic))
        .map(ActiveMQDestination::getPhysicalName)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRefusedReplayCreatesAndRevealsNothing(boolean first) throws Exception {
    try (Connection reader = connectReader(first)) {
      Session own = reader.createSession(false, Session.AUTO_ACKNOWLEDGE);
      for (String topic :
          List.of(
              "news.secret", "news.secret.>", "news.secret.new", "unlogged.secret", "news.new")) {
        assertThatThrownBy(
                () -> own.createConsumer(new ActiveMQTopic(topic), "levee_from = 'position:99'"))
            .as(topic)
            .isInstanceOf(JMSSecurityException.class);
      }
    }
    assertThat(topics()).isEmpty();
    List<TopicInfo> logs = handle(adapter).gate().call(store -> store.topics().list());
    assertThat(logs)
        .extracting(TopicInfo::name)
        .containsExactly("topic://news.public", "topic://news.secret");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWildcardRestoresAndReplaysOnlyReadableTopics(boolean first) throws Exception {
    try (Connection reader = connectReader(first)) {
      Session own = reader.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageConsumer all = own.createConsumer(new ActiveMQTopic("news.>"), FROM_BEGINNING);
      assertThat(receive(all, 1)).containsExactly("visible");
      assertThat(topics()).containsExactly("news.public");
      send(session, "news.secret", "also hidden");
      assertThat(broker.getDestination(new ActiveMQTopic("news.secret")).getConsumers()).isEmpty();
    }
  }
}
