package io.levee.faults.cluster.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.history.Event;
import io.levee.faults.history.HistoryCase;
import io.levee.faults.history.Item;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CompetingConsumersTest extends HistoryCase {

  @Test
  void onlyAConfirmedSendThatNoReceiverHadIsOutstanding() {
    history.consumed("receiver", items("early", "twice", "twice"));
    history.begin("receiver", Event.RECEIVE, items("applied", "rolled-back"));
    List<Item> sent = items("early", "twice", "applied", "rolled-back", "lost");
    history.end("sender", history.begin("sender", Event.SEND, sent), Event.COMMITTED);
    history.begin("sender", Event.SEND, items("unconfirmed"));
    history.consumed("receiver", items("rolled-back"));

    assertThat(CompetingConsumers.outstanding(history)).hasSameElementsAs(items("lost"));
  }

  private static List<Item> items(String... names) {
    return Stream.of(names).map(name -> new Item("orders", name, 0)).toList();
  }
}
