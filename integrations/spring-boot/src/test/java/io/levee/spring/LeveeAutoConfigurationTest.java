package io.levee.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.micrometer.StoreMeters;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jms.core.JmsTemplate;

final class LeveeAutoConfigurationTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static final class Application {}

  private final ApplicationContextRunner bare =
      new ApplicationContextRunner()
          .withUserConfiguration(Application.class)
          .withPropertyValues("spring.jms.template.receive-timeout=10s");

  @TempDir Path directory;

  private ApplicationContextRunner application(String... properties) {
    return bare.withPropertyValues("levee.directory=" + directory).withPropertyValues(properties);
  }

  private static Health health(ApplicationContext context) {
    HealthContributorRegistry registry = context.getBean(HealthContributorRegistry.class);
    return ((HealthIndicator) registry.getContributor("levee")).health();
  }

  @Test
  void theDirectoryAloneGivesADurableBrokerWithHealthAndMeters() {
    application()
        .run(
            context -> {
              context.getBean(JmsTemplate.class).convertAndSend("orders", "3 apples");

              assertThat(health(context).getStatus()).isEqualTo(Status.UP);
              assertThat(context.getBean(MeterRegistry.class).getMeters())
                  .anyMatch(meter -> meter.getId().getName().startsWith("levee."));
              assertThat(context.getBean(BrokerService.class).getTransportConnectors()).isEmpty();
            });
    application()
        .run(
            context ->
                assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("orders"))
                    .isEqualTo("3 apples"));
  }

  @Test
  void propertiesAndCustomizersReachTheBroker() {
    application(
            "levee.broker.name=shop",
            "levee.broker.connectors=tcp://127.0.0.1:0",
            "levee.broker.scheduler=true")
        .withBean(BrokerCustomizer.class, () -> broker -> broker.setAdvisorySupport(false))
        .run(
            context -> {
              BrokerService broker = context.getBean(BrokerService.class);
              int port =
                  broker.getTransportConnectors().get(0).getServer().getSocketAddress().getPort();
              new JmsTemplate(new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port))
                  .convertAndSend("orders", "over TCP");

              assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("orders"))
                  .isEqualTo("over TCP");
              assertThat(broker.getBrokerName()).isEqualTo("shop");
              assertThat(broker.isSchedulerSupport()).isTrue();
              assertThat(broker.isAdvisorySupport()).isFalse();
              assertThat(Files.createDirectories(broker.getTmpDataDirectory().toPath()))
                  .isDirectory();
            });
  }

  @Test
  void healthShowsAFullDiskAndAStoppedBroker() {
    long reserve = directory.toFile().getUsableSpace() / 2 * 3;
    application("levee.disk-reserve=" + reserve)
        .run(
            context -> {
              assertThat(health(context).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
              context.getBean(BrokerService.class).stop();
              assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
            });
  }

  @Test
  void withoutADirectoryTheStartFailsAndNamesTheProperty() {
    bare.run(
        context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining("Set levee.directory"));
  }

  @Test
  void aMistypedDirectoryIsNamedInTheFailure() {
    bare.withPropertyValues("levee.directroy=" + directory)
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .rootCause()
                    .hasMessageContainingAll("'levee.directroy'", "mean 'levee.directory'?"));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aMistypedPropertyIsLoggedAndTheApplicationStarts(CapturedOutput log) {
    application("levee.disk-reserv=1gb")
        .run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.UP));

    assertThat(log).containsOnlyOnce("Did you mean 'levee.disk-reserve'?");
  }

  @Test
  void theStoreOfAnotherBrokerIsRefusedUnlessAdopted() {
    application("levee.broker.name=shop")
        .run(context -> context.getBean(JmsTemplate.class).convertAndSend("orders", "3 apples"));

    application()
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .rootCause()
                    .hasMessageContaining("belongs to broker 'shop', not to 'levee'"));
    application("levee.other-broker=adopt").run(context -> assertThat(context).hasNotFailed());
    application()
        .run(
            context ->
                assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("orders"))
                    .isEqualTo("3 apples"));
  }

  @Test
  void itCanBeTurnedOff() {
    bare.withPropertyValues("levee.enabled=false")
        .run(
            context ->
                assertThat(context)
                    .doesNotHaveBean(BrokerService.class)
                    .doesNotHaveBean(StoreMeters.class));
  }

  @Test
  void anApplicationWithItsOwnBrokerGetsOnlyTheMonitoring() throws IOException {
    LeveePersistenceAdapter store = new LeveePersistenceAdapter();
    BrokerService own = new BrokerService();
    own.setDataDirectoryFile(directory.toFile());
    own.setPersistenceAdapter(store);
    own.setUseJmx(false);
    bare.withBean("own", BrokerService.class, () -> own)
        .withBean(LeveePersistenceAdapter.class, () -> store)
        .run(
            context -> {
              assertThat(context).doesNotHaveBean("leveeBroker").hasSingleBean(StoreMeters.class);
              assertThat(health(context).getStatus()).isEqualTo(Status.UP);
            });
  }
}
