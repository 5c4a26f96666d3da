package io.levee.spring.store;

import static io.levee.spring.store.Queues.count;
import static io.levee.spring.store.Queues.soon;
import static io.levee.spring.store.Queues.takeDeadLetter;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.narayana.Narayana;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jms.connection.DelegatingConnectionFactory;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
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

  private ApplicationContextRunner runner() {
    return new ApplicationContextRunner()
        .withPropertyValues("levee.directory=" + directory)
        .withConfiguration(
            AutoConfigurations.of(
                LeveeStoreAutoConfiguration.class,
                DataSourceAutoConfiguration.class,
                DataSourceInitializationAutoConfiguration.class));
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

  private static void assertRefused(ApplicationContextRunner runner, String message) {
    runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  private static Health health(ApplicationContext context) {
    return context.getBean(HealthIndicator.class).health();
  }

  private static String login(DataSource source) {
    return new JdbcTemplate(source)
        .queryForObject("select user() || '@' || database()", String.class);
  }

  @Test
  void aLazyListenerRunsWithoutADatabaseUntilItsQueueIsRemoved() {
    withoutDatabase()
        .withPropertyValues("levee.listener.backoff=1h")
        .withInitializer(
            context ->
                context.addBeanFactoryPostProcessor(
                    new LazyInitializationBeanFactoryPostProcessor()))
        .run(
            context -> {
              MessageStore store = context.getBean(MessageStore.class);
              QueueTemplate queues = context.getBean(QueueTemplate.class);
              queues.enqueue("numbers", "seven");
              assertThat(takeDeadLetter(store))
                  .contains("Cannot read the payload as long", "seven");

              context
                  .getBean(TransactionTemplate.class)
                  .executeWithoutResult(status -> queues.enqueue("numbers", 7));
              soon().until(() -> count(store, "numbers") == 0);
              assertThat(context.getBean(Numbers.class).received).containsExactly(7L);

              assertThat(health(context).getStatus()).hasToString("UP");
              store.remove(Destination.queue("numbers"));
              soon()
                  .untilAsserted(
                      () ->
                          assertThat(health(context).toString())
                              .contains("DOWN", "'numbers' has ended"));
            });
  }

  @Test
  void aStopInterruptsALongJobAndARestartRepeatsIt() {
    withoutDatabase()
        .withPropertyValues(
            "spring.lifecycle.timeout-per-shutdown-phase=600ms",
            "levee.listener.backoff=1h",
            "levee.listener.auto-startup=false")
        .run(
            context -> {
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
  void propertiesConfigureTheStoreAndTheDatabase() throws IOException {
    Path schema =
        Files.writeString(
            directory.resolve("schema.sql"), "create user owner password 'own' admin;");
    runner()
        .withPropertyValues(
            "spring.datasource.url=jdbc:h2:mem:shop",
            "spring.datasource.username=ada",
            "spring.datasource.password=secret",
            "spring.datasource.xa.properties.login-timeout=7",
            "spring.sql.init.schema-locations=" + schema.toUri(),
            "spring.transaction.default-timeout=90",
            "levee.datasource.max-connections=5",
            "levee.disk-reserve=" + 2 * Files.getFileStore(directory).getUsableSpace())
        .run(
            context -> {
              DataSource pool = context.getBean(DataSource.class);
              XADataSource source = context.getBean(XaDatabase.class).source();
              assertThat(login(pool)).isEqualTo("ADA@SHOP");
              assertThat(
                      login(
                          DataSourceBuilder.derivedFrom(pool)
                              .type(SimpleDriverDataSource.class)
                              .username("owner")
                              .password("own")
                              .build()))
                  .isEqualTo("OWNER@SHOP");
              assertThat(source.getLoginTimeout()).isEqualTo(7);
              assertThat(context.getBean(Narayana.class).poolStatus(source).limit()).isEqualTo(5);
              assertThat(context.getBean(JtaTransactionManager.class).getDefaultTimeout())
                  .isEqualTo(90);
              assertThat(health(context).getStatus()).hasToString("OUT_OF_SERVICE");
            });
  }

  record Details(String getJdbcUrl, String getUsername, String getPassword)
      implements JdbcConnectionDetails {}

  @Test
  void connectionDetailsOverrideTheProperties() {
    runner()
        .withPropertyValues("spring.datasource.url=jdbc:h2:mem:real")
        .withBean(
            JdbcConnectionDetails.class, () -> new Details("jdbc:h2:mem:container", "bob", ""))
        .run(
            context ->
                assertThat(login(context.getBean(DataSource.class))).isEqualTo("BOB@CONTAINER"));
  }

  @Configuration(proxyBeanMethods = false)
  static class OwnSource {
    @Bean
    JdbcDataSource database() {
      JdbcDataSource source = new JdbcDataSource();
      source.setURL("jdbc:h2:mem:own");
      return source;
    }
  }

  @Test
  void anXaDataSourceBeanIsPooled() {
    runner()
        .withUserConfiguration(OwnSource.class)
        .run(
            context -> {
              assertThat(context.getBean(DataSource.class)).isInstanceOf(DerivableDataSource.class);
              assertThat(login(context.getBean(DataSource.class))).isEqualTo("@OWN");
            });
  }

  @Configuration(proxyBeanMethods = false)
  static class OwnBeans {
    @Bean
    MessageStore store(Path directory) {
      return LevelDbMessageStore.open(directory.resolve("own"), StoreOptions.DEFAULT);
    }

    @Bean
    Narayana narayana(Path directory, MessageStore store, XADataSource database)
        throws IOException {
      return Narayana.builder(directory.resolve("log"), "own")
          .store("queues", store)
          .database("shop", database)
          .start();
    }

    @Bean
    @Primary
    DataSource pool(Narayana narayana, XADataSource database) {
      return new DelegatingDataSource(narayana.dataSource(database));
    }

    @Bean
    JtaTransactionManager manager(Narayana narayana) {
      return new JtaTransactionManager(narayana.transactionManager());
    }
  }

  @Test
  void theApplicationsBeansReplaceTheStarters() {
    runner()
        .withPropertyValues("levee.directory=")
        .withBean(Path.class, () -> directory)
        .withUserConfiguration(OwnSource.class, OwnBeans.class, Numbers.class)
        .run(
            context -> {
              context.getBean(QueueTemplate.class).enqueue("numbers", 7);
              soon().until(() -> context.getBean(Numbers.class).received.contains(7L));
            });
  }

  @Test
  void beansThatWouldCommitApartFromTheStoreAreRefused() {
    DataSource plain = new DriverManagerDataSource("jdbc:h2:mem:plain");
    assertRefused(
        runner().withBean(DataSource.class, () -> plain),
        "DriverManagerDataSource, would not commit together");
    assertRefused(
        runner()
            .withBean(
                PlatformTransactionManager.class, () -> new DataSourceTransactionManager(plain)),
        "DataSourceTransactionManager, would not commit together");
  }

  @Configuration(proxyBeanMethods = false)
  static class LocalUnit {
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source) {
      LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(source);
      factory.setPackagesToScan("none");
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      return factory;
    }
  }

  @Test
  void aResourceLocalPersistenceUnitIsRefused() {
    assertRefused(runner().withUserConfiguration(LocalUnit.class), "build it with jta(true)");
  }

  @Test
  void jmsListenersKeepTheirTransactedSessions() {
    runner()
        .withConfiguration(AutoConfigurations.of(JmsAutoConfiguration.class))
        .withInitializer(
            context ->
                context
                    .getBeanFactory()
                    .registerSingleton("jms", new DelegatingConnectionFactory()))
        .run(
            context ->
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
        runner().withBean(LeveeStoreAutoConfiguration.BROKER_STARTER, Object.class),
        "would both open");
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "levee.directory=, levee.directory is not set",
    "levee.disk-reserve=much, Invalid levee.disk-reserve",
    "levee.datasource.max-connections=2, must be at least 3",
    "spring.datasource.hikari.maximum-pool-size=5, levee.datasource.max-connections",
    "spring.datasource.xa.properties.colour=red, [colour] were left unbound",
    "spring.datasource.xa.data-source-class-name=no.Driver, Cannot find no.Driver"
  })
  void aBadPropertyIsNamed(String property, String message) {
    assertRefused(runner().withPropertyValues(property), message);
  }
}
