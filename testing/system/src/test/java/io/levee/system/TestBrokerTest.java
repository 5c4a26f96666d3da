package io.levee.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Checkout;
import io.levee.system.TestBroker.Store;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionMetaData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Tag("harnesses")
final class TestBrokerTest {

  @TempDir Path data;

  static void send(TestBroker broker, String text) throws JMSException {
    Session session = broker.connect("").createSession();
    session.createProducer(session.createQueue("orders")).send(session.createTextMessage(text));
  }

  /** Does not acknowledge the message. */
  static String peek(TestBroker broker) throws JMSException {
    Session session = broker.connect("").createSession(Session.CLIENT_ACKNOWLEDGE);
    return session
        .createConsumer(session.createQueue("orders"))
        .receive(60_000)
        .getBody(String.class);
  }

  @ParameterizedTest
  @EnumSource
  void keepsItsStoreAndPortInThisJvmAndForked(Store store) throws Exception {
    try (TestBroker broker = new TestBroker(store, data).start()) {
      send(broker, "kept");
      assertThat(broker.service().getPersistenceAdapter().getClass().getSimpleName())
          .startsWithIgnoringCase(store.name());
      broker.stop();
      assertThat(broker.isActive()).isFalse();

      assertThat(peek(broker.forked().start())).isEqualTo("kept");
      ProcessHandle killed = ProcessHandle.of(broker.process().pid()).orElseThrow();
      broker.kill();
      assertThat(killed.isAlive()).isFalse();

      assertThat(peek(broker.start())).isEqualTo("kept");
      assertThat(broker.isActive()).isTrue();
      broker.stop();
      assertThatThrownBy(() -> broker.connect("")).isInstanceOf(JMSException.class);
    }
  }

  @ParameterizedTest
  @EnumSource
  void runsOnAnotherActiveMq(Store store) throws Exception {
    List<Path> jars;
    try (Stream<Path> files = Files.list(Checkout.file("testing/system/target/oldest-activemq"))) {
      jars = files.toList();
    }
    try (TestBroker broker = new TestBroker(store, data).onActiveMq(jars)) {
      broker.with(service -> service.setBrokerName(ActiveMQConnectionMetaData.PROVIDER_VERSION));
      send(broker.start(), "old");

      String version = ((ActiveMQConnection) broker.connect("")).getBrokerName();
      assertThat(jars).allMatch(jar -> jar.toString().endsWith("-" + version + ".jar"));
      assertThat(peek(broker)).isEqualTo("old");
    }
  }

  @Test
  void aFailedForkReportsItsCause() {
    try (TestBroker broker = TestBroker.levee(data).forked()) {
      broker.withLevee(adapter -> adapter.setDiskReserve("plenty"));

      assertThatThrownBy(broker::start).hasMessageContaining("plenty");
    }
  }

  @Test
  void aSetupThatCannotBeForkedIsNamed() {
    TestBroker broker = TestBroker.levee(data).with(it -> it.setDataDirectoryFile(data.toFile()));

    assertThatThrownBy(broker.forked()::start)
        .hasMessageContaining("captures an instance of " + getClass().getName());
  }
}
