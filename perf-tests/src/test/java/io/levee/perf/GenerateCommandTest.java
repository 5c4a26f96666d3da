package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.LeveePersistenceAdapter;
import java.nio.file.Path;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.TopicMessageStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A generated store reads through the adapter as its description says. */
@Tag("slow")
@Tag("harnesses")
final class GenerateCommandTest {

  @TempDir private Path directory;

  @Test
  void theAdapterFindsTheBacklog() throws Exception {
    String[] generate = {
      "generate", directory.toString(), "--messages=200", "--batch=7", "--jobs=3"
    };
    assertThat(Main.run(generate)).isZero();
    assertThat(Main.run(generate)).as("an existing store is kept").isEqualTo(Main.FAILED);

    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.toFile());
    adapter.start();
    try {
      MessageStore orders = adapter.createQueueMessageStore(new ActiveMQQueue("orders.0"));
      assertThat(orders.getMessageCount()).isEqualTo(40);
      ActiveMQTextMessage third =
          (ActiveMQTextMessage)
              orders.getMessage(new MessageId("ID:sample-40000-1700000000000-1:1:1:1:3"));
      assertThat(third.getText()).hasSize(1024);
      assertThat(third.getLongProperty("seq")).isEqualTo(3);

      TopicMessageStore events = adapter.createTopicMessageStore(new ActiveMQTopic("events"));
      assertThat(events.getMessageCount("sample", "audit")).isEqualTo(20);
      assertThat(events.getMessageCount("sample", "billing")).isEqualTo(10);
      assertThat(adapter.createJobSchedulerStore().getJobScheduler("JMS").getAllJobs()).hasSize(3);
    } finally {
      adapter.stop();
    }
  }
}
