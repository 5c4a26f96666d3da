package io.levee.activemq.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.LeveePersistenceAdapter;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ways in which a broker can get its adapter all give it the adapter's queues. */
final class QueueFactoryTest {

  private final BrokerService broker = new BrokerService();

  @BeforeEach
  void configure(@TempDir Path directory) {
    broker.setDataDirectoryFile(directory.toFile());
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
  }

  @AfterEach
  void stop() throws Exception {
    broker.stop();
  }

  private static LeveePersistenceAdapter adapter() {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDiskReserve("0");
    return adapter;
  }

  private Destination queue() throws Exception {
    return BrokerEditor.unwrap(broker.getDestination(new ActiveMQQueue("orders")));
  }

  @Test
  void settingsAfterTheAdapterApplyAlsoIfTheChainIsBuiltBeforeTheStart() throws Exception {
    broker.setPersistenceAdapter(adapter());
    broker.setDedicatedTaskRunner(true);
    broker.getBroker();
    broker.start();

    assertThat(queue()).isInstanceOf(EditableQueue.class);
    assertThat(broker.getTaskRunnerFactory().isDedicatedTaskRunner()).isTrue();
  }

  @Test
  void aPersistenceFactoryServesAStartAndARestart() throws Exception {
    broker.setPersistenceFactory(QueueFactoryTest::adapter);
    broker.start();
    assertThat(queue()).isInstanceOf(EditableQueue.class);

    broker.stop();
    broker.start(true);
    assertThat(queue()).isInstanceOf(EditableQueue.class);
  }

  @Test
  void aBrokerThatCreatesItsAdapterTooLateIsRefused() {
    broker.setPersistenceFactory(QueueFactoryTest::adapter);

    assertThatThrownBy(broker::getBroker)
        .hasMessageContaining("call getPersistenceAdapter() before getBroker()");
  }

  @Test
  void theStepThatTheRefusalNamesIsEnough() throws Exception {
    broker.setPersistenceFactory(QueueFactoryTest::adapter);
    broker.getPersistenceAdapter();
    broker.getBroker();
    broker.start();

    assertThat(queue()).isInstanceOf(EditableQueue.class);
  }
}
