package io.levee.activemq.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.StartedAdapter;
import io.levee.activemq.schema.MessageKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.junit.jupiter.api.Test;

/** Translated acknowledgements, applied as the broker applies them: by the first matching id. */
final class ClientOrderTest {

  @Test
  void onlyWhatTheClientAcknowledgedIsRemovedAndInTheEndAllOfIt() {
    for (int seed = 0; seed < 500; seed++) {
      consumeAll(seed);
    }
  }

  private static void consumeAll(int seed) {
    Random random = new Random(seed);
    List<MessageKey> broker = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      broker.add(new MessageKey(new ActiveMQQueue("q" + i % 3), StartedAdapter.id(i / 3)));
    }
    Collections.shuffle(broker, random);
    List<MessageKey> kept = broker.stream().filter(any -> random.nextInt(3) == 0).toList();
    ClientOrder order = new ClientOrder();
    broker.forEach(order::dispatched);
    kept.forEach(order::keptByClient);
    List<MessageKey> client = new ArrayList<>(kept);
    Collections.shuffle(client, random);
    broker.stream().filter(message -> !kept.contains(message)).forEach(client::add);

    for (int count = Math.max(1, kept.size()); !client.isEmpty(); count = 1 + random.nextInt(4)) {
      List<MessageKey> batch = client.subList(0, Math.min(count, client.size()));
      MessageAck ack = ClientOrder.narrow(new MessageAck(), batch);
      assertThat(order.meantBy(ack)).as("seed %d", seed).hasSameElementsAs(batch);
      commit(order, ack, broker);
      batch.clear();
      assertThat(broker.containsAll(client)).as("nothing lost with seed %d", seed).isTrue();
    }
    assertThat(broker).as("seed %d", seed).isEmpty();
  }

  private static void commit(ClientOrder order, MessageAck ack, List<MessageKey> broker) {
    List<MessageKey> meant = order.meantBy(ack);
    List<List<MessageKey>> ranges = order.rangesOf(meant);
    List<MessageKey> removed = new ArrayList<>();
    ranges.forEach(range -> removed.addAll(resolve(ClientOrder.narrow(ack, range), broker)));
    assertThat(removed).doesNotHaveDuplicates();
    broker.removeAll(removed);
    order.settled(ack, meant, ranges);
    for (var next = order.nextDeferred(); next.isPresent(); next = order.nextDeferred()) {
      resolve(next.get(), broker).clear();
    }
  }

  private static List<MessageKey> resolve(MessageAck ack, List<MessageKey> broker) {
    List<MessageId> ids = broker.stream().map(MessageKey::id).toList();
    return broker.subList(
        ids.indexOf(ack.getFirstMessageId()), ids.indexOf(ack.getLastMessageId()) + 1);
  }
}
