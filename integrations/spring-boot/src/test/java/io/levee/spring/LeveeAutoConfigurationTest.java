package io.levee.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.micrometer.StoreMeters;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jms.ResourceAllocationException;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.util.FileSystemUtils;

final class LeveeAutoConfigurationTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static final class Application {}

  static final ApplicationContextRunner BARE =
      new ApplicationContextRunner()
          .withUserConfiguration(Application.class)
          .withPropertyValues("spring.jms.template.receive-timeout=60s");

  @TempDir Path directory;

  private ApplicationContextRunner application(String... properties) {
    return BARE.withPropertyValues("levee.directory=" + directory).withPropertyValues(properties);
  }

  private static Health health(ApplicationContext context) {
    HealthContributorRegistry registry = context.getBean(HealthContributorRegistry.class);
    return ((HealthIndicator) registry.getContributor("levee")).health();
  }

  @Test
  @Tag("slow")
  void theDirectoryAloneGivesADurableBrokerWithHealthAndMeters() {
    application()
        .run(context -> {
          context.getBean(JmsTemplate.class).convertAndSend("orders", "3 apples");

          assertThat(health(context).getStatus()).isEqualTo(Status.UP);
          assertThat(context.getBean(MeterRegistry.class).getMeters())
              .anyMatch(meter -> meter.getId().getName().startsWith("levee."))
              .noneMatch(meter -> meter.getId().getName().startsWith("levee.archive."));
          assertThat(context.getBean(BrokerService.class).getTransportConnectors()).isEmpty();
        });
    application()
        .run(context ->
            assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("orders"))
                .isEqualTo("3 apples"));
  }

  @Test
  @Tag("slow")
  void propertiesAndCustomizersReachTheBroker() {
    application(
            "levee.broker.name=shop",
            "levee.broker.connectors=tcp://127.0.0.1:0",
            "levee.broker.scheduler=false")
        .withBean(BrokerCustomizer.class, () -> broker -> broker.setAdvisorySupport(false))
        .run(context -> {
          BrokerService broker = context.getBean(BrokerService.class);
          int port =
              broker.getTransportConnectors().get(0).getServer().getSocketAddress().getPort();
          new JmsTemplate(new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port))
              .convertAndSend("orders", "over TCP");

          assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("orders"))
              .isEqualTo("over TCP");
          assertThat(broker.getBrokerName()).isEqualTo("shop");
          assertThat(broker.isSchedulerSupport()).isFalse();
          assertThat(broker.isAdvisorySupport()).isFalse();
          assertThat(Files.createDirectories(broker.getTmpDataDirectory().toPath())).isDirectory();
        });
  }

  @Test
  @Tag("slow")
  @Timeout(120)
  void anArchiveHasMetersAndItsFailureLeavesTheHealthUp() throws IOException {
    Path archive = Files.createFile(directory.resolve("archive"));
    application(
            "levee.archive.directory=" + archive,
            "levee.archive.retention=2d",
            "levee.archive.limit=2gb",
            "levee.archive.backlog=8mb")
        .run(context -> {
          assertThat(context.getBean(LeveePersistenceAdapter.class).archiveOptions())
              .contains(new ArchiveOptions(archive, 172_800_000, 2L << 30, 8 << 20));
          Gauge failing = context.getBean(MeterRegistry.class).get("levee.archive.failing").gauge();
          await().until(() -> failing.value() == 1);
          assertThat(health(context).getStatus()).isEqualTo(Status.UP);
        });
  }

  @Test
  @Tag("slow")
  void healthShowsAFullDiskAndAStoppedBroker() {
    long reserve = directory.toFile().getUsableSpace() / 2 * 3;
    application("levee.disk-reserve=" + reserve)
        .run(context -> {
          assertThat(health(context).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
          context.getBean(BrokerService.class).stop();
          assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
          assertThat(context.getBean(MeterRegistry.class).get("levee.failed").gauge().value())
              .isNaN();
        });
  }

  @Test
  @Timeout(120)
  @Tag("slow")
  void theSettingsOfTheManualKeepATemplateReceivingAtTheDiskReserve() {
    application()
        .run(context -> {
          context.getBean(JmsTemplate.class).convertAndSend("orders", "first");
          context.getBean(JmsTemplate.class).convertAndSend("orders", "second");
        });
    ApplicationContextRunner full =
        application("levee.disk-reserve=" + directory.toFile().getUsableSpace() / 2 * 3);

    full.withBean(
            BrokerCustomizer.class,
            () -> broker -> broker.getSystemUsage().setSendFailIfNoSpace(true))
        .run(context -> {
          JmsTemplate jms = context.getBean(JmsTemplate.class);
          assertThatThrownBy(() -> jms.convertAndSend("orders", "refused"))
              .isInstanceOf(ResourceAllocationException.class);
          assertThat(jms.receiveAndConvert("orders")).isEqualTo("first");
        });
    full.withPropertyValues("spring.jms.cache.enabled=false")
        .run(context -> {
          JmsTemplate jms = context.getBean(JmsTemplate.class);
          FutureTask<Void> send =
              new FutureTask<>(() -> jms.convertAndSend("orders", "blocked"), null);
          new Thread(send).start();
          await().until(LeveeAutoConfigurationTest::isWaitingForSpace);
          assertThat(jms.receiveAndConvert("orders")).isEqualTo("second");
          assertThat(send).isNotDone();
        });
  }

  private static boolean isWaitingForSpace() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getMethodName().equals("waitForSpace"));
  }

  @Test
  void withoutADirectoryTheStartFailsAndNamesTheProperty() {
    BARE.run(context ->
        assertThat(context).getFailure().rootCause().hasMessageContaining("Set levee.directory"));
  }

  @Test
  void aMistypedDirectoryIsNamedInTheFailure() {
    BARE.withPropertyValues("levee.directroy=" + directory)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContainingAll("'levee.directroy'", "mean 'levee.directory'?"));
  }

  @Test
  void aMistypedPropertyFailsTheStartBeforeAStoreIsCreated() {
    application("levee.disk-reserv=1gb")
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining("Did you mean 'levee.disk-reserve'?"));

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  @Tag("slow")
  void aDeletedDirectoryStartsAfreshAndPrivate() throws IOException {
    Path data = directory.resolve("levee");
    for (String order : new String[] {"first", "second"}) {
      BARE.withPropertyValues("levee.directory=" + data)
          .run(context -> {
            JmsTemplate jms = context.getBean(JmsTemplate.class);
            jms.convertAndSend("orders", order);
            jms.convertAndSend("orders", "left over");
            assertThat(jms.receiveAndConvert("orders")).isEqualTo(order);
          });
      if (!OS.WINDOWS.isCurrentOs()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
            .endsWith("---");
      }
      FileSystemUtils.deleteRecursively(data);
    }
  }

  @Test
  @Tag("slow")
  void aDelayedMessageWaitsByDefault() {
    application()
        .run(context -> {
          JmsTemplate jms = context.getBean(JmsTemplate.class);
          jms.convertAndSend(
              "orders",
              "in an hour",
              message -> {
                message.setLongProperty("AMQ_SCHEDULED_DELAY", 3_600_000);
                return message;
              });
          jms.convertAndSend("orders", "now");

          assertThat(jms.receiveAndConvert("orders")).isEqualTo("now");
        });
  }

  @Test
  @Tag("slow")
  void storeQuotasAreBoundAndHaveMeters() {
    application(
            "levee.store-quotas[0].queue=orders.>",
            "levee.store-quotas[0].limit=1mb",
            "levee.store-quotas[1].queue=ticks",
            "levee.store-quotas[1].max-messages=1",
            "levee.store-quotas[1].when-full=drop_oldest")
        .run(context -> {
          context.getBean(JmsTemplate.class).convertAndSend("orders.eu", "3 apples");
          MeterRegistry meters = context.getBean(MeterRegistry.class);
          assertThat(meters.get("levee.quota.limit").gauge().value()).isEqualTo(1 << 20);
          assertThat(meters.get("levee.quota.used").gauge().value()).isPositive();

          context.getBean(JmsTemplate.class).convertAndSend("ticks", "old");
          context.getBean(JmsTemplate.class).convertAndSend("ticks", "new");
          await().until(() -> meters.get("levee.quota.dropped").functionCounter().count() == 1);
        });
  }

  @Test
  @Tag("slow")
  void theStoreOfAnotherBrokerIsRefusedUnlessAdopted() {
    application("levee.broker.name=shop")
        .run(context -> context.getBean(JmsTemplate.class).convertAndSend("orders", "3 apples"));

    application()
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll(
                    "belongs to broker 'shop', not to 'levee'", "levee.other-broker=adopt"));
    application("levee.other-broker=adopt").run(context -> assertThat(context).hasNotFailed());
    application()
        .run(context ->
            assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("orders"))
                .isEqualTo("3 apples"));
  }

  @Test
  void itCanBeTurnedOff() {
    BARE.withPropertyValues("levee.enabled=false")
        .run(context ->
            assertThat(context)
                .doesNotHaveBean(BrokerService.class)
                .doesNotHaveBean(StoreMeters.class));
  }

  @Test
  @Tag("slow")
  void anApplicationWithItsOwnBrokerGetsOnlyTheMonitoring() throws IOException {
    LeveePersistenceAdapter store = new LeveePersistenceAdapter();
    BrokerService own = new BrokerService();
    own.setDataDirectoryFile(directory.toFile());
    own.setPersistenceAdapter(store);
    own.setUseJmx(false);
    BARE.withBean("own", BrokerService.class, () -> own)
        .withBean(LeveePersistenceAdapter.class, () -> store)
        .run(context -> {
          assertThat(context).doesNotHaveBean("leveeBroker").hasSingleBean(StoreMeters.class);
          assertThat(health(context).getStatus()).isEqualTo(Status.UP);
        });
  }

  @Test
  @Tag("slow")
  void createIfMissingFalseLeavesAnEmptyDirectoryEmpty() {
    application("levee.create-if-missing=false", "levee.broker.scheduler=true")
        .run(context ->
            assertThat(context).getFailure().hasStackTraceContaining("createIfMissing is false"));
    assertThat(directory).isEmptyDirectory();
  }
}
