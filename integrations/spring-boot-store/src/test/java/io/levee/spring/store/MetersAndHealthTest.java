package io.levee.spring.store;

import static io.levee.spring.store.Queues.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.micrometer.StoreMeters;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.testkit.FaultyEngine;
import io.levee.testkit.MemoryEngine;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** The meters and the health indicator. */
@Tag("slow")
final class MetersAndHealthTest {

  static final class Orders {
    final List<Long> received = new CopyOnWriteArrayList<>();

    @QueueListener(value = "orders", attempts = 1)
    void order(long id) {
      if (id < 0) {
        throw new IllegalStateException("no such order");
      }
      received.add(id);
    }
  }

  /** Puts a network that can fail in front of the pool. */
  static final class Network implements BeanPostProcessor {
    final Set<Thread> callers = ConcurrentHashMap.newKeySet();
    volatile Callable<?> fault = () -> null;

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof DataSource pool
          ? new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
              callers.add(Thread.currentThread());
              try {
                fault.call();
              } catch (Exception e) {
                throw new SQLException(e.getMessage(), "08001", e);
              }
              return super.getConnection();
            }
          }
          : bean;
    }
  }

  @TempDir Path directory;
  private final Network network = new Network();

  private ApplicationContextRunner runner(boolean database) {
    return JobRunners.of(directory, database)
        .withPropertyValues("levee.jobs.takeover-after=400ms")
        .withInitializer(context -> context.getBeanFactory().addBeanPostProcessor(network))
        .withBean(Orders.class)
        .withConfiguration(
            AutoConfigurations.of(
                MetricsAutoConfiguration.class,
                CompositeMeterRegistryAutoConfiguration.class,
                SimpleMetricsExportAutoConfiguration.class,
                ObservationAutoConfiguration.class));
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void metersShowEachQueue(boolean database, boolean tracing) {
    runner(database)
        .withClassLoader(
            tracing
                ? getClass().getClassLoader()
                : new FilteredClassLoader("io.micrometer.tracing"))
        .run(context -> {
          MeterRegistry meters = context.getBean(MeterRegistry.class);
          QueueTemplate queues = context.getBean(QueueTemplate.class);
          queues.enqueue("orders", 1);
          queues.enqueue("orders", -1);
          queues.enqueueAfter("orders", 2, Duration.ofDays(1));
          queues.enqueue("later", "a");
          queues.enqueue("later", "b");

          awaitGauge(meters, "dead.letters", "orders", 1);
          awaitGauge(meters, "depth", "later", 2);
          awaitGauge(meters, "oldest.age", "orders", 0); // a queue's last gauge
          soon().until(() -> gauge(meters, "oldest.age", "later") > 0);
          network.callers.clear();
          assertThat(gauge(meters, "depth", "orders")).isZero();
          assertThat(gauge(meters, "delayed", "orders")).isOne();
          assertThat(gauge(meters, "oldest.age", "orders")).isZero();
          assertThat(gauge(meters, "oldest.age", "later")).isPositive();
          assertThat(gauge(meters, "dead.letters", "later")).isZero();
          assertThat(meters.get("levee.disk.used").gauge().value()).isPositive();
          assertThat(network.callers).doesNotContain(Thread.currentThread());
          assertThat(meters.get("levee.job").tag("queue", "orders").timers())
              .extracting(timer -> timer.getId().getTag("error") + " " + timer.count())
              .containsExactlyInAnyOrder("none 1", "IllegalStateException 1");

          context.stop();
          context.start();
          assertThat(gauge(meters, "depth", "later")).isEqualTo(2);
        });
  }

  @Test
  void lazyBeansAndTheApplicationsOwnMetersAreRespected() {
    runner(false)
        .withBean(StoreMeters.class, () -> new StoreMeters(Optional::empty, Tags.of("own", "yes")))
        .withInitializer(context ->
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
        .run(context -> {
          MeterRegistry meters = context.getBean(MeterRegistry.class);
          awaitGauge(meters, "depth", "orders", 0);
          assertThat(meters.get("levee.failed").gauges())
              .extracting(gauge -> gauge.getId().getTag("own"))
              .containsExactly("yes");
        });
  }

  /** A training run for class data sharing exits at this point. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRefreshAloneOpensNoStore(boolean database) {
    runner(database)
        .withBean(
            "lifecycleProcessor",
            DefaultLifecycleProcessor.class,
            () ->
                new DefaultLifecycleProcessor() {
                  @Override
                  public void onRefresh() {}
                })
        .run(context -> {
          assertThat(context).hasSingleBean(HealthIndicator.class);
          assertThat(directory).isEmptyDirectory();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEndedConsumerAndAClosedStoreAreDown(boolean database) {
    runner(database)
        .run(context -> {
          MessageStore store = context.getBean(MessageStore.class);
          awaitHealth(context, "UP");

          store.remove(Destination.queue("orders"));
          awaitHealth(context, "DOWN", "'orders' has ended");
          context.stop();
          context.start();
          awaitWork(context, 1);

          store.close();
          awaitHealth(context, "DOWN", "closed");
        });
  }

  @Test
  void healthNamesTheOwnerOfTheRows() {
    runner(true)
        .run(context -> {
          context.getBean(QueueTemplate.class).enqueue("later", "a");
          String sql = "select owner from levee_jobs";

          assertThat(context.getBean(HealthIndicator.class).health().getDetails())
              .containsEntry(
                  "owner", context.getBean(JdbcTemplate.class).queryForObject(sql, String.class));
        });
  }

  @Test
  void aFailedStoreIsDown() {
    FaultyEngine engine = new FaultyEngine(MemoryEngine.open());
    JobRunners.withoutDatabase(directory)
        .withBean(
            MessageStore.class,
            () -> LevelDbMessageStore.open(engine, StoreOptions.DEFAULT.withDiskReserveBytes(0)))
        .run(context -> {
          MessageStore store = context.getBean(MessageStore.class);
          awaitHealth(context, "UP");

          engine.failBefore(1);
          assertThatThrownBy(() -> store.declare(Destination.queue("orders")))
              .isInstanceOf(StoreException.class);

          assertThat(store.status().failure()).isNotEmpty();
          awaitHealth(context, "DOWN", store.status().failure());
        });
  }

  @Test
  void aDiskAtItsReserveIsOutOfService() {
    JobRunners.withoutDatabase(directory)
        .withPropertyValues("levee.disk-reserve=" + 2 * directory.toFile().getUsableSpace())
        .run(context -> awaitHealth(context, "OUT_OF_SERVICE", "levee.disk-reserve"));
  }

  @Test
  void aJobTableThatCannotBeReachedOrUsedIsDown() {
    Callable<?> healthy = network.fault;
    Callable<?> refused =
        () -> {
          throw new SQLException("Connection refused");
        };
    network.fault = refused;
    runner(true)
        .run(context -> {
          awaitHealth(context, "DOWN", "Connection refused");
          network.fault = healthy;
          awaitWork(context, 1);

          network.fault = refused;
          awaitHealth(context, "DOWN", "Connection refused");
          network.fault = healthy;
          awaitWork(context, 2);

          CountDownLatch answers = new CountDownLatch(1);
          network.fault = () -> answers.await(2, TimeUnit.MINUTES);
          awaitHealth(context, "DOWN", "has not answered");
          answers.countDown();
          awaitWork(context, 3);

          JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
          jdbc.execute("alter table levee_jobs rename to elsewhere");
          awaitHealth(context, "DOWN", "LEVEE_JOBS");
          jdbc.execute("alter table elsewhere rename to levee_jobs");
          awaitWork(context, 4);

          network.callers.clear();
          context.getBean(HealthIndicator.class).health();
          assertThat(network.callers).doesNotContain(Thread.currentThread());
        });
  }

  private static void awaitWork(ApplicationContext context, long id) {
    awaitHealth(context, "UP");
    context.getBean(QueueTemplate.class).enqueue("orders", id);
    soon().until(() -> context.getBean(Orders.class).received.contains(id));
  }

  private static void awaitHealth(ApplicationContext context, String... expected) {
    HealthIndicator indicator = context.getBean("leveeHealthIndicator", HealthIndicator.class);
    soon().untilAsserted(() -> assertThat(indicator.health().toString()).contains(expected));
  }

  private static void awaitGauge(MeterRegistry meters, String name, String queue, double value) {
    soon().untilAsserted(() -> assertThat(gauge(meters, name, queue)).isEqualTo(value));
  }

  private static double gauge(MeterRegistry meters, String name, String queue) {
    Gauge gauge = meters.find("levee.queue." + name).tag("queue", queue).gauge();
    return gauge == null ? Double.NaN : gauge.value();
  }
}
