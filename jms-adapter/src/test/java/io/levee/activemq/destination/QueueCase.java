package io.levee.activemq.destination;

import io.levee.activemq.AdapterCase;
import io.levee.activemq.RecordingRecoveryListener;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.IndexListener.MessageContext;
import org.apache.activemq.store.MessageStore;
import org.junit.jupiter.api.BeforeEach;

/** The store of one queue, worked on as a broker's queue does. */
abstract class QueueCase extends AdapterCase {

  static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");

  /** What the queue was told of since it listens. */
  final List<MessageContext> announced = new ArrayList<>();

  MessageStore queue;

  @BeforeEach
  final void openQueue() throws Exception {
    queue = started.queue("orders");
  }

  final void listen() {
    queue.registerIndexListener(announced::add);
  }

  final List<Long> next(int max) throws Exception {
    RecordingRecoveryListener page = new RecordingRecoveryListener();
    queue.recoverNextMessages(max, page);
    return page.numbers();
  }
}
