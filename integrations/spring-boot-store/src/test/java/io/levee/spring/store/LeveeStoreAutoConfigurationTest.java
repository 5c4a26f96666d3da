package io.levee.spring.store;

import static io.levee.spring.store.Queues.count;
import static io.levee.spring.store.Queues.soon;
import static io.levee.spring.store.Queues.takeDeadLetter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizationAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jms.connection.DelegatingConnectionFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("slow")
final class LeveeStoreAutoConfigurationTest {

  static final class Numbers {
    final List<Long> received = new CopyOnWriteArrayList<>();
    volatile boolean blocks;

    @QueueListener("${queue:numbers}")
    void receive(long number) throws InterruptedException {
      assertThat(Thread.currentThread().isDaemon()).isFalse();
      received.add(number);
      if (blocks) {
        new CountDownLatch(1).await();
      }
    }
  }

  @TempDir Path directory;
  private final String url = "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());

  private ApplicationContextRunner runner() {
    return new ApplicationContextRunner()
        .withPropertyValues("levee.directory=" + directory)
        .withConfiguration(AutoConfigurations.of(LeveeStoreAutoConfiguration.class));
  }

  private ApplicationContextRunner withDatabase() {
    return runner()
        .withPropertyValues("spring.datasource.url=" + url)
        .withConfiguration(
            AutoConfigurations.of(
                DataSourceAutoConfiguration.class,
                DataSourceTransactionManagerAutoConfiguration.class,
                TransactionAutoConfiguration.class))
        .withBean(Numbers.class);
  }

  private ApplicationContextRunner withoutDatabase() {
    return runner()
        .withClassLoader(
            new FilteredClassLoader(
                "org.springframework.jdbc",
                "org.springframework.orm",
                "org.springframework.boot.transaction"))
        .withBean(Numbers.class);
  }

  private ApplicationContextRunner runner(boolean database) {
    return database ? withDatabase() : withoutDatabase();
  }

  private static void assertRefused(ApplicationContextRunner runner, String message) {
    runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  private static Health health(ApplicationContext context) {
    return context.getBean(HealthIndicator.class).health();
  }

  private static void assertRunsAJob(ApplicationContext context) {
    context.getBean(QueueTemplate.class).enqueue("numbers", 7L);
    soon().until(() -> context.getBean(Numbers.class).received.contains(7L));
  }

  @Test
  void anXaDataSourceIsRefusedUnlessThereIsADataSourceToo() {
    ApplicationContextRunner xa = withDatabase().withBean("shop", PGXADataSource.class);

    assertRefused(xa, "[shop] but no DataSource");
    xa.withBean(DataSource.class, () -> new DriverManagerDataSource(url))
        .run(LeveeStoreAutoConfigurationTest::assertRunsAJob);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLazyListenerRunsUntilItsQueueIsRemoved(boolean database) {
    runner(database)
        .withPropertyValues("levee.listener.backoff=1h")
        .withInitializer(context ->
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
        .run(context -> {
          MessageStore store = context.getBean(MessageStore.class);
          QueueTemplate queues = context.getBean(QueueTemplate.class);
          Queues.enqueueUnchecked(store, "numbers", "seven");
          assertThat(takeDeadLetter(store))
              .containsIgnoringCase("Cannot read the payload as java.lang.long")
              .contains("seven");

          context
              .getBean(TransactionTemplate.class)
              .executeWithoutResult(status -> queues.enqueue("numbers", 7));
          soon().until(() -> count(store, "numbers") == 0);
          assertThat(context.getBean(Numbers.class).received).containsExactly(7L);

          assertThat(health(context).getStatus()).hasToString("UP");
          store.remove(Destination.queue("numbers"));
          soon()
              .untilAsserted(() ->
                  assertThat(health(context).toString()).contains("DOWN", "'numbers' has ended"));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStopInterruptsALongJobAndARestartRepeatsIt(boolean database) {
    runner(database)
        .withPropertyValues(
            "spring.lifecycle.timeout-per-shutdown-phase=600ms",
            "levee.listener.backoff=1h",
            "levee.listener.auto-startup=false")
        .run(context -> {
          Numbers numbers = context.getBean(Numbers.class);
          numbers.blocks = true;
          context.getBean(QueueTemplate.class).enqueue("numbers", 7);
          assertThat(context.getBean(ListenerContainer.class).isRunning()).isFalse();
          context.start();
          soon().until(() -> numbers.received.size() == 1);

          context.stop();
          numbers.blocks = false;
          context.start();

          soon().until(() -> numbers.received.size() == 2);
        });
  }

  @Test
  void atTheDiskReserveAnEnqueueFailsWithoutADatabase() throws IOException {
    withoutDatabase().run(LeveeStoreAutoConfigurationTest::assertRunsAJob);
    withoutDatabase()
        .withPropertyValues(
            "levee.disk-reserve=" + Files.getFileStore(directory).getUsableSpace() * 3 / 2)
        .run(context -> {
          QueueTemplate queues = context.getBean(QueueTemplate.class);
          TransactionTemplate transaction = context.getBean(TransactionTemplate.class);

          assertThatThrownBy(() -> queues.enqueue("numbers", 7))
              .hasMessageContaining("DISK_RESERVE");
          assertThatThrownBy(
                  () -> transaction.executeWithoutResult(status -> queues.enqueue("numbers", 7)))
              .isInstanceOf(UnexpectedRollbackException.class)
              .hasMessageContaining("DISK_RESERVE");
          assertThat(health(context).getStatus()).hasToString("OUT_OF_SERVICE");
        });
  }

  @Test
  void theStoresTransactionManagerTakesSpringBootsSettings() {
    withoutDatabase()
        .withPropertyValues("spring.transaction.default-timeout=90")
        .run(context ->
            assertThat(context.getBean("transactionManager"))
                .hasFieldOrPropertyWithValue("defaultTimeout", 90));
    TransactionManagerCustomizer<AbstractPlatformTransactionManager> customizer = new Customizer();
    runner()
        .withConfiguration(
            AutoConfigurations.of(
                TransactionManagerCustomizationAutoConfiguration.class,
                TransactionAutoConfiguration.class))
        .withBean(TransactionManagerCustomizer.class, () -> customizer)
        .run(context ->
            assertThat(context.getBean(TransactionTemplate.class).getTransactionManager())
                .hasFieldOrPropertyWithValue("defaultTimeout", 7));
  }

  static final class Customizer
      implements TransactionManagerCustomizer<AbstractPlatformTransactionManager> {
    @Override
    public void customize(AbstractPlatformTransactionManager manager) {
      manager.setDefaultTimeout(7);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theApplicationsStoreReplacesTheStarters(boolean database) {
    runner(database)
        .withPropertyValues("levee.directory=")
        .withBean(
            MessageStore.class,
            () -> LevelDbMessageStore.open(directory.resolve("own"), StoreOptions.DEFAULT))
        .run(LeveeStoreAutoConfigurationTest::assertRunsAJob);
  }

  @Test
  void theApplicationsStoreOptionsCanAddAnArchive(@TempDir Path archive) {
    withoutDatabase()
        .withBean(StoreOptions.class, () -> StoreOptions.DEFAULT.withArchive(archive))
        .run(context -> {
          assertRunsAJob(context);
          soon().untilAsserted(() -> assertThat(archive).isNotEmptyDirectory());
        });
  }

  @AutoConfiguration(after = LeveeStoreAutoConfiguration.class)
  static class LateDatabase {
    @Bean
    DataSource late() {
      return new DriverManagerDataSource("jdbc:h2:mem:");
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class SecondDatabase {
    @Bean(defaultCandidate = false)
    DataSource second() {
      return new DriverManagerDataSource("jdbc:h2:mem:");
    }

    @Bean(defaultCandidate = false)
    PlatformTransactionManager secondManager() {
      return new DataSourceTransactionManager(second());
    }
  }

  @Test
  void beansThatWouldCommitApartFromTheJobsAreRefusedUnlessTheyAreSetAside() {
    assertRefused(
        runner().withConfiguration(AutoConfigurations.of(LateDatabase.class)),
        "cannot keep its jobs in the DataSource");
    assertRefused(
        runner().withBean(PlatformTransactionManager.class, new SecondDatabase()::secondManager),
        "DataSourceTransactionManager, would not commit together");
    assertThat(directory).isEmptyDirectory();

    runner()
        .withUserConfiguration(SecondDatabase.class, Numbers.class)
        .run(LeveeStoreAutoConfigurationTest::assertRunsAJob);
  }

  @Test
  void aStoreWhoseJobsHaveRowsNeedsItsDatabaseUntilTheyHaveRun() {
    withDatabase()
        .withPropertyValues("levee.listener.auto-startup=false")
        .run(context -> context.getBean(QueueTemplate.class).enqueue("numbers", 1));

    assertRefused(withoutDatabase(), "1 job(s) that are also rows");

    withDatabase()
        .run(context -> soon().until(() -> context.getBean(Numbers.class).received.contains(1L)));
    withoutDatabase()
        .run(context -> {
          assertRunsAJob(context);
          assertThat(context.getBean(Numbers.class).received).containsExactly(7L);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aContextThatIsOnlyRefreshedCreatesNothing(boolean database) {
    runner(database)
        .withBean(
            "lifecycleProcessor",
            LifecycleProcessor.class,
            () ->
                new DefaultLifecycleProcessor() {
                  @Override
                  public void onRefresh() {} // where spring.context.exit=onRefresh ends the JVM
                })
        .run(context -> assertThat(context).hasSingleBean(QueueTemplate.class));

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aMissingStoreFailsTheStartAlsoIfNothingListens() {
    assertRefused(
        runner().withPropertyValues("levee.create-if-missing=false"), directory.toString());
    assertRefused(
        runner()
            .withPropertyValues("levee.create-if-missing=false")
            .withBean(StoreOptions.class, () -> StoreOptions.DEFAULT),
        directory.toString());
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  @DisabledIfEnvironmentVariable(named = "XDG_STATE_HOME", matches = ".*")
  void aLostMountStopsOnlyAServiceWithoutADatabase(@TempDir Path home) throws Exception {
    Path store = directory.resolve("store");
    UUID name = UUID.nameUUIDFromBytes(store.toString().getBytes(StandardCharsets.UTF_8));
    Path records = Files.createDirectories(home.resolve(".local/state/levee"));
    Files.writeString(records.resolve("levee-store-" + name), store + "\n" + directory + "\n");
    String[] machine = {"user.home=" + home, "java.io.tmpdir=" + home};

    assertRefused(withoutDatabase().withSystemProperties(machine), "which is not mounted");
    withDatabase()
        .withSystemProperties(machine)
        .run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.UP));
  }

  @Test
  void aDisabledStarterAddsNoBeansAndChecksNothing() {
    runner()
        .withPropertyValues("levee.enabled=false", "levee.colour=red")
        .run(context ->
            assertThat(context)
                .doesNotHaveBean(QueueTemplate.class)
                .doesNotHaveBean(MessageStore.class)
                .doesNotHaveBean(PlatformTransactionManager.class));
  }

  @Test
  void jmsListenersKeepTheirTransactedSessions() {
    runner()
        .withConfiguration(AutoConfigurations.of(JmsAutoConfiguration.class))
        .withInitializer(context ->
            context.getBeanFactory().registerSingleton("jms", new DelegatingConnectionFactory()))
        .run(context ->
            assertThat(context.getBean("jmsListenerContainerFactory"))
                .hasFieldOrPropertyWithValue("sessionTransacted", true)
                .hasFieldOrPropertyWithValue("transactionManager", null));
  }

  @Test
  void twoListenersOfOneQueueAreRefused() {
    assertRefused(
        withoutDatabase().withBean("second", Numbers.class), "Give each listener its own queue");
  }

  @Test
  void theBrokerStarterIsRefusedBeforeTheDirectoryIsTouched() {
    assertRefused(
        runner()
            .withPropertyValues("levee.broker.name=shop")
            .withBean(LeveeStoreAutoConfiguration.BROKER_STARTER, Object.class),
        "would both open");
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "levee.directory=, levee.directory is not set",
    "levee.disk-reserve=much, Invalid levee.disk-reserve",
    "levee.listener.max-connections=0, must be at least 1",
    "levee.jobs.takeover-after=20, Name the unit",
    "levee.create-if-mising=false, mean 'levee.create-if-missing'?",
    "levee.datasource.max-connections=5, spring.datasource.hikari.maximum-pool-size",
    "spring.datasource.xa.properties.ssl=true, [properties.ssl] have no effect"
  })
  void aBadPropertyIsNamedBeforeAnythingIsCreated(String property, String message) {
    assertRefused(withDatabase().withPropertyValues(property), message);
    assertThat(directory).isEmptyDirectory();
  }
}
