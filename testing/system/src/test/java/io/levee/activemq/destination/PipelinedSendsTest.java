package io.levee.activemq.destination;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.AdapterInternals;
import io.levee.activemq.PowerCutCase;
import io.levee.activemq.redelivery.DeliveryLedgers;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.broker.region.Queue;
import org.junit.jupiter.api.Test;

/** The asynchronous queue sends of a cluster's leader, on a simulated disk instead of Raft. */
final class PipelinedSendsTest extends PowerCutCase {

  @Test
  void aRefusalReachesTheProducerAndLeavesTheCacheOn() throws Exception {
    startOnSimulatedDisk();
    StoreHandle handle = AdapterInternals.handle(adapter);
    handle.attach(
        BrokerStores.replicated(
            handle.gate(), DeliveryLedgers.load(handle.gate()), handle.limits()));
    send("first");

    setDiskFull(true);
    for (int i = 0; i < 2; i++) {
      ActiveMQConnection connection = connect();
      CompletableFuture<JMSException> refusal = new CompletableFuture<>();
      connection.setExceptionListener(refusal::complete);
      connection.setUseAsyncSend(true);
      send(connection.createSession(Session.AUTO_ACKNOWLEDGE), "refused");
      assertThat(refusal.get(60, SECONDS)).isInstanceOf(ResourceAllocationException.class);
    }
    setDiskFull(false);
    send("second");

    Queue queue = (Queue) broker.getRegionBroker().getDestinationMap().get(QUEUE);
    assertThat(queue.getMessages().isCacheEnabled()).as("may use its cache").isTrue();
    assertThat(cutPower()).isEqualTo(Map.of("orders", 2L));
  }
}
