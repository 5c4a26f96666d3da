package io.levee.activemq.destination;

import io.levee.activemq.RecordingRecoveryListener;
import io.levee.activemq.StartedAdapter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.IndexListener.MessageContext;
import org.apache.activemq.store.MessageStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The store of one queue, worked on as a broker's queue does. */
abstract class QueueCase {

  static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");

  /** What the queue was told of since it listens. */
  final List<MessageContext> announced = new ArrayList<>();

  StartedAdapter started;
  MessageStore queue;

  @BeforeEach
  final void start(@TempDir Path directory) throws Exception {
    started = new StartedAdapter(directory);
    queue = started.queue("orders");
  }

  @AfterEach
  final void stop() {
    started.close();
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
