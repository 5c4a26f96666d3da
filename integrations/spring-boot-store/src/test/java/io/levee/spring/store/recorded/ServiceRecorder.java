package io.levee.spring.store.recorded;

import io.levee.narayana.Narayana;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.h2.jdbcx.JdbcDataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A service that leaves {@code levee} and an H2 database in its working directory. With the
 * argument {@code closed} it stops cleanly. With {@code in-doubt} it halts while a job and a
 * producer wait at each {@link Step} of their commits.
 */
@EnableAutoConfiguration
class ServiceRecorder {

  /** Relative, because the transaction log records it. */
  static final String URL = "jdbc:h2:./shop;WRITE_DELAY=0";

  static final Instant FAR_AWAY = Instant.parse("3000-01-01T00:00:00Z");

  enum Step {
    /** The database is prepared, as is the store's branch of a job. The log has no decision. */
    PREPARED,
    /** The log has the decision to commit. */
    DECIDED,
    /** The database has committed, and the store has not. */
    HALF
  }

  private static final ThreadLocal<Step> STOP_AT = new ThreadLocal<>();
  private static final CountDownLatch STOPPED = new CountDownLatch(2 * Step.values().length);

  private final ApplicationContext beans;

  ServiceRecorder(ApplicationContext beans) {
    this.beans = beans;
  }

  static ConfigurableApplicationContext start(Class<?> service, String... properties) {
    return new SpringApplicationBuilder(service)
        .web(WebApplicationType.NONE)
        .properties("levee.directory=levee", "levee.disk-reserve=0", "spring.flyway.enabled=false")
        .properties(properties)
        .run();
  }

  public static void main(String[] args) throws Exception {
    try (var context = start(ServiceRecorder.class, "levee.listener.backoff=1h")) {
      ServiceRecorder recorder = context.getBean(ServiceRecorder.class);
      recorder.leaveJobs();
      if (args[0].equals("in-doubt")) {
        recorder.leaveBranches();
        Runtime.getRuntime().halt(0);
      }
    }
  }

  private void leaveJobs() throws InterruptedException {
    beans.getBean(JdbcTemplate.class).execute("create table events (name varchar)");
    QueueTemplate queues = beans.getBean(QueueTemplate.class);
    queues.enqueue("waiting", "text");
    queues.enqueue("waiting", "bytes".getBytes(StandardCharsets.UTF_8));
    queues.enqueue("orders", Map.of("id", 17));
    queues.enqueueAfter("delayed", "tomorrow", Duration.ofDays(1));
    queues.enqueueAt("delayed", "far away", FAR_AWAY);
    queues.enqueue("retried", "retry");
    queues.enqueue("hopeless", "dead");
    MessageStore store = beans.getBean(MessageStore.class);
    await(() -> store.delays().retryCount(Destination.queue("retried")) == 1);
    await(() -> store.deadLetters().list("failed", 0, 1).items().size() == 1);
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    for (int waited = 0; !condition.getAsBoolean(); waited++) {
      if (waited == 1200) {
        throw new IllegalStateException("The service has not done its work in a minute");
      }
      Thread.sleep(50);
    }
  }

  @QueueListener("retried")
  void failOnce(String job) {
    throw new IllegalStateException("Not yet");
  }

  @QueueListener(value = "hopeless", attempts = 1)
  void fail(String job) {
    throw new IllegalStateException("No such product");
  }

  private void leaveBranches() throws InterruptedException {
    QueueTemplate queues = beans.getBean(QueueTemplate.class);
    for (Step step : Step.values()) {
      queues.enqueue("jobs", step.name());
      Runnable producer =
          () -> {
            queues.enqueue("placed", step.name());
            insertAndStop("producer", step);
          };
      TransactionTemplate transactions = beans.getBean(TransactionTemplate.class);
      new Thread(() -> transactions.executeWithoutResult(status -> producer.run())).start();
    }
    if (!STOPPED.await(1, TimeUnit.MINUTES)) {
      throw new IllegalStateException(STOPPED.getCount() + " commits have not reached their step");
    }
  }

  @QueueListener(value = "jobs", concurrency = 3)
  void run(String step) {
    insertAndStop("first run", Step.valueOf(step));
  }

  private void insertAndStop(String name, Step step) {
    beans.getBean(JdbcTemplate.class).update("insert into events values (?)", name + " " + step);
    STOP_AT.set(step);
    if (step == Step.PREPARED) {
      try {
        beans.getBean(Narayana.class).transactionManager().getTransaction().enlistResource(last());
      } catch (RollbackException | SystemException e) {
        throw new IllegalStateException("Cannot enlist the resource that stops the commit", e);
      }
    }
  }

  /** Is asked to prepare after the database and a job's store, but before a producer's store. */
  private static XAResource last() {
    return (XAResource)
        Proxy.newProxyInstance(
            ServiceRecorder.class.getClassLoader(),
            new Class<?>[] {XAResource.class},
            (self, method, arguments) -> {
              stopIf(method.getName().equals("prepare"));
              return switch (method.getName()) {
                case "isSameRM", "equals" -> self == arguments[0];
                case "setTransactionTimeout" -> false;
                case "hashCode" -> System.identityHashCode(self);
                default -> null;
              };
            });
  }

  @Bean
  static XADataSource database() {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL(URL);
    database.setUser("shop");
    return stopping(XADataSource.class, database);
  }

  private static <T> T stopping(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            ServiceRecorder.class.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              boolean commit = method.getName().equals("commit");
              stopIf(commit && STOP_AT.get() == Step.DECIDED);
              Object result;
              try {
                result = method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
              stopIf(commit && STOP_AT.get() == Step.HALF);
              return List.of(XAConnection.class, XAResource.class).contains(method.getReturnType())
                  ? stopping(method.getReturnType(), result)
                  : result;
            }));
  }

  private static void stopIf(boolean reached) throws InterruptedException {
    if (reached) {
      STOPPED.countDown();
      new CountDownLatch(1).await();
    }
  }
}
