package io.levee.spring.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.spring.store.JobContext;
import io.levee.spring.store.LeveeStoreAutoConfiguration;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * An empty database, and the instances that a test starts on it. A job's payload is its name, which
 * it writes to the table {@code done}. That table is the oracle for what has committed.
 */
abstract class RowsCase {

  static final Destination WORK = Destination.queue("work");
  static final Destination FAILED = Destination.deadLetterChannel("failed");
  static final String NOT_LISTENING = "levee.listener.auto-startup=false";
  static final String NO_RETRY_YET = "levee.listener.backoff=1d";

  /** The reconciler then runs only at the start. */
  static final String PATIENT = "levee.jobs.takeover-after=1d";

  /** A call of a listener. */
  record Call(String instance, String job, JobContext context) {}

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement(proxyTargetClass = true)
  @ImportAutoConfiguration({DataSourceAutoConfiguration.class, LeveeStoreAutoConfiguration.class})
  static class Application {}

  /** H2, unless a test is {@link #using} a server. */
  Databases databases = Databases.H2;

  final List<Call> calls = new CopyOnWriteArrayList<>();
  @TempDir Path files;
  String url;

  /** Belongs to no instance. */
  JdbcTemplate outside;

  private final Map<String, Consumer<Call>> behaviours = new ConcurrentHashMap<>();
  private final List<Instance> instances = new CopyOnWriteArrayList<>();
  private final List<Gate> gates = new CopyOnWriteArrayList<>();
  private final List<HikariDataSource> pools = new CopyOnWriteArrayList<>();

  static ConditionFactory soon() {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .dontCatchUncaughtExceptions();
  }

  /** Makes the nested contracts of a test class use these databases. */
  static TestInstancePostProcessor using(Supplier<Databases> server) {
    return (test, _) -> {
      if (test instanceof RowsCase contract) {
        contract.databases = server.get();
      }
    };
  }

  static <T> CompletableFuture<T> inThread(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
  }

  /** Starts all at the same moment, each on a thread of its own. */
  static <T> List<T> atOnce(int count, IntFunction<T> work) {
    Gate gate = new Gate();
    List<CompletableFuture<T>> results = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int number = i;
      results.add(
          inThread(() -> {
            gate.pass();
            return work.apply(number);
          }));
    }
    gate.awaitArrivals(count);
    gate.open();
    return results.stream().map(CompletableFuture::join).toList();
  }

  static String[] names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toArray(String[]::new);
  }

  /** Without Spring Boot's set-up, Logback prints every level. */
  @BeforeAll
  static void limitLogging() {
    LoggingSystem.get(RowsCase.class.getClassLoader()).setLogLevel(null, LogLevel.INFO);
  }

  @BeforeEach
  final void createDatabase() {
    url = newDatabase();
    outside = new JdbcTemplate(pool(url));
  }

  @AfterEach
  final void stopAll() {
    gates.forEach(Gate::open);
    instances.forEach(instance -> instance.line.resume());
    instances.forEach(Instance::close);
    pools.forEach(HikariDataSource::close);
  }

  final String newDatabase() {
    String created = databases.create();
    Databases.connect(created).execute("create table done (job varchar(100))");
    return created;
  }

  /** Has HikariCP's default size, and opens its connections on demand. */
  final HikariDataSource pool(String database) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(database);
    pool.setMaximumPoolSize(10);
    pool.setMinimumIdle(0);
    pools.add(pool);
    return pool;
  }

  /** Sets what a job does after it has written its row. */
  final void on(String job, Consumer<Call> behaviour) {
    behaviours.put(job, behaviour);
  }

  final void fail(String job, RuntimeException failure) {
    on(
        job,
        call -> {
          throw failure;
        });
  }

  final void heal(String job) {
    behaviours.remove(job);
  }

  final Gate gate() {
    Gate gate = new Gate();
    gates.add(gate);
    return gate;
  }

  /** Holds the job's first call at the gate. */
  final Gate hold(String job) {
    return hold(job, () -> {});
  }

  final Gate hold(String job, Runnable then) {
    Gate gate = gate();
    on(
        job,
        call -> {
          heal(job);
          gate.pass();
          then.run();
        });
    return gate;
  }

  final List<String> done() {
    return outside.queryForList("select job from done", String.class);
  }

  /** Returns the jobs that have a row. */
  final List<String> rows() {
    return outside.query(
        "select payload from levee_jobs where id not like 'cancelled-%'",
        (row, n) -> new String(row.getBytes(1), UTF_8));
  }

  final List<Call> calls(String job) {
    return calls.stream().filter(call -> call.job().equals(job)).toList();
  }

  final List<Integer> attempts(String job) {
    return calls(job).stream().map(call -> call.context().attempt()).toList();
  }

  /** Waits until the store has counted a failed attempt. */
  final void awaitRetry(Instance instance, String queue) {
    soon().until(() -> instance.store.delays().retryCount(Destination.queue(queue)) == 1);
  }

  final void awaitCommitted(String... jobs) {
    awaitAsserted(() -> assertThat(done()).containsExactlyInAnyOrder(jobs));
  }

  /** Waits until nothing is left that could run, and checks that just these have, once each. */
  final void awaitOnly(String... jobs) {
    awaitAsserted(() -> {
      assertThat(rows()).as("rows").isEmpty();
      assertThat(instances)
          .filteredOn(Instance::isRunning)
          .allSatisfy(instance -> assertThat(instance.copies()).as("copies").isZero());
    });
    assertThat(done()).containsExactlyInAnyOrder(jobs);
  }

  private void awaitAsserted(Runnable assertion) {
    soon()
        .untilAsserted(() -> {
          instances.forEach(Instance::keepHastening);
          assertion.run();
        });
  }

  /** Opens the store of an instance that is not running. */
  final MessageStore openStore(String name) {
    return LevelDbMessageStore.openExisting(
        files.resolve(name).resolve("store"), StoreOptions.DEFAULT.withDiskReserveBytes(0));
  }

  /** Starts an instance that listens to {@code work}, in the directory of this name. */
  final Instance start(String name, String... properties) {
    return instance(name).with(properties).start();
  }

  final Setup instance(String name) {
    return new Setup(name);
  }

  /** An instance that has not started yet. */
  final class Setup {
    private final String name;
    private final List<String> properties = new ArrayList<>();
    private final List<Class<?>> sources = new ArrayList<>(List.of(Application.class));
    private List<Class<?>> listeners = List.of(Listeners.Work.class);
    private Line line = new Line(pool(url));
    private UnaryOperator<DataSource> wrapper = UnaryOperator.identity();
    private Function<DataSource, PlatformTransactionManager> manager = JdbcTransactionManager::new;
    private Consumer<GenericApplicationContext> beans = context -> {};

    private Setup(String name) {
      this.name = name;
    }

    Setup with(String... more) {
      properties.addAll(List.of(more));
      return this;
    }

    Setup listeners(Class<?>... types) {
      listeners = List.of(types);
      return this;
    }

    Setup configuration(Class<?> type) {
      sources.add(type);
      return this;
    }

    Setup line(Line other) {
      line = other;
      return this;
    }

    Setup dataSource(UnaryOperator<DataSource> aroundLine) {
      wrapper = aroundLine;
      return this;
    }

    Setup manager(Function<DataSource, PlatformTransactionManager> factory) {
      manager = factory;
      return this;
    }

    Setup beans(Consumer<GenericApplicationContext> more) {
      beans = more;
      return this;
    }

    /** Unlike a {@code SpringApplication}, a plain context can start beside others. */
    Instance start() {
      AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
      TestPropertyValues.of(
              "spring.application.name=shop",
              "levee.directory=" + files.resolve(name),
              "levee.disk-reserve=0",
              "levee.listener.backoff=10ms",
              "levee.jobs.takeover-after=200ms")
          .and(properties)
          .applyTo(context);
      register(context);
      context.register(sources.toArray(Class<?>[]::new));
      context.refresh();
      Instance instance = new Instance(context, line);
      instances.add(instance);
      return instance;
    }

    private void register(GenericApplicationContext context) {
      DataSource source = wrapper.apply(line);
      JdbcTemplate jdbc = new JdbcTemplate(source);
      context.registerBean("dataSource", DataSource.class, () -> source);
      context.registerBean(
          "transactionManager", PlatformTransactionManager.class, () -> manager.apply(source));
      context.registerBean(Listeners.Handler.class, () -> (job, about) -> run(jdbc, job, about));
      listeners.forEach(type -> context.registerBean(type));
      beans.accept(context);
    }

    private void run(JdbcTemplate jdbc, String job, JobContext context) {
      Call call = new Call(name, job, context);
      calls.add(call);
      if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
        jdbc.update("insert into done values (?)", job);
      }
      behaviours.getOrDefault(job, any -> {}).accept(call);
    }
  }
}
