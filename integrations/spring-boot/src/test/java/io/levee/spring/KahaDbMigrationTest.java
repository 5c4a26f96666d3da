package io.levee.spring;

import static io.levee.spring.LeveeAutoConfigurationTest.BARE;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.File;
import java.nio.file.Path;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.core.JmsTemplate;

@Tag("slow")
final class KahaDbMigrationTest {

  static final class Example {
    @Bean
    BrokerCustomizer copyKahaDb(LeveePersistenceAdapter levee, @Value("${old.data}") File data) {
      return broker -> {
        KahaDBPersistenceAdapter old = new KahaDBPersistenceAdapter();
        old.setDirectory(new File(data, "KahaDB"));
        levee.setCopyFrom(old);
        broker.setSchedulerDirectoryFile(new File(data, "scheduler"));
      };
    }
  }

  @TempDir Path directory;

  @Test
  void kahaDbsDirectoriesAreRefusedAndTheExampleCopiesThem() throws Exception {
    Path data = fillKahaDb();
    for (Path old : new Path[] {data.resolve("KahaDB"), data.resolve("scheduler")}) {
      String[] files = old.toFile().list();
      BARE.withPropertyValues("levee.directory=" + old)
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .rootCause()
                  .hasMessageContaining(old + " holds KahaDB's files"));
      assertThat(old.toFile().list()).containsExactlyInAnyOrder(files);
    }

    BARE.withUserConfiguration(Example.class)
        .withPropertyValues("levee.directory=" + directory.resolve("levee"), "old.data=" + data)
        .run(context -> {
          assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("orders"))
              .isEqualTo("3 apples");
          assertThat(
                  context
                      .getBean(BrokerService.class)
                      .getJobSchedulerStore()
                      .getJobScheduler("JMS")
                      .getAllJobs())
              .hasSize(1);
        });
  }

  private Path fillKahaDb() throws Exception {
    BrokerService broker = new BrokerService();
    broker.setBrokerName("old");
    broker.setDataDirectoryFile(directory.toFile());
    broker.setSchedulerSupport(true);
    broker.setUseJmx(false);
    broker.start();
    try {
      JmsTemplate jms = new JmsTemplate(new ActiveMQConnectionFactory("vm://old?create=false"));
      jms.convertAndSend("orders", "3 apples");
      jms.convertAndSend(
          "orders",
          "tomorrow",
          message -> {
            message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 86_400_000);
            return message;
          });
    } finally {
      broker.stop();
    }
    return broker.getBrokerDataDirectory().toPath();
  }
}
