package io.levee.faults.spring;

import com.zaxxer.hikari.HikariDataSource;
import io.levee.examples.shop.ShopApplication;
import io.levee.examples.shop.TransactionCases;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.orm.jpa.JpaTransactionManager;

/** Runs the {@link TransactionCases} on plain Spring Boot and on the starter, and compares them. */
final class Control {

  /** How the starter runs a case. */
  enum Mode {
    CALL,
    JOB
  }

  private static final List<Method> CASES =
      Stream.of(TransactionCases.class.getMethods())
          .filter(method -> method.isAnnotationPresent(QueueListener.class))
          .sorted(Comparator.comparing(Method::getName))
          .toList();

  private final List<String> findings = new ArrayList<>();
  private final Database database;
  private final SqlServer server;
  private final Path directory;

  Control(Database database, SqlServer server, Path directory) {
    this.database = database;
    this.server = server;
    this.directory = directory;
  }

  /** Returns the findings. */
  List<String> run() throws Exception {
    Map<Method, Outcome> plain = new HashMap<>();
    try (ConfigurableApplicationContext context = start(false)) {
      context.getBean("transactionManager", JpaTransactionManager.class); // checks the type
      context.getBean("dataSource", HikariDataSource.class);
      server.sql(
          "alter table bookings add unique (order_id)"
              + (database == Database.POSTGRESQL ? " initially deferred" : ""));
      for (Method method : CASES) {
        plain.put(method, call(context, method));
      }
    }
    try (ConfigurableApplicationContext context = start(true)) {
      for (Method method : CASES) {
        Outcome expected = plain.get(method);
        System.out.printf(
            "%-32s call: %-7s job: %-7s plain: %s%n",
            method.getName(),
            compare(method, Mode.CALL, expected, call(context, method)),
            compare(method, Mode.JOB, expected, runAsJob(context, method)),
            expected.summary());
      }
    }
    return findings;
  }

  private String compare(Method method, Mode mode, Outcome plain, Outcome actual) {
    Optional<Difference> listed = Difference.expected(method.getName(), mode, database);
    if (listed.isPresent() ? listed.get().matches(actual) : actual.matches(plain, mode)) {
      return listed.isPresent() ? "listed" : "same";
    }
    findings.add(
        "%s as a %s%n  expected %s%n  but was  %s"
            .formatted(method.getName(), mode, listed.isPresent() ? listed.get() : plain, actual));
    return "DIFFERS";
  }

  /** The beans are lazy, because the example's own need a {@link QueueTemplate}. */
  private ConfigurableApplicationContext start(boolean levee) {
    return new SpringApplicationBuilder(ShopApplication.class, TransactionCases.class)
        .lazyInitialization(!levee)
        .run(
            "--levee.enabled=" + levee,
            "--levee.directory=" + directory.resolve("levee"),
            "--spring.datasource.url=" + server.url(Database.USER),
            "--spring.main.web-application-type=none",
            "--spring.main.banner-mode=off");
  }

  private Outcome call(ConfigurableApplicationContext context, Method method) throws Exception {
    Throwable failure = null;
    try {
      method.invoke(context.getBean(TransactionCases.class), 1L);
    } catch (InvocationTargetException e) {
      failure = e.getCause();
    }
    return Outcome.of(takeRows(context), failure);
  }

  private Outcome runAsJob(ConfigurableApplicationContext context, Method method) throws Exception {
    MessageStore store = context.getBean(MessageStore.class);
    QueueListener listener = method.getAnnotation(QueueListener.class);
    Destination queue = Destination.queue(listener.value());
    context.getBean(QueueTemplate.class).enqueue(queue.name(), 1L);
    Await.until("the job of " + queue, () -> store.find(queue).orElseThrow().messageCount() == 0);
    Lifecycle consumers = context.getBean("leveeListeners", Lifecycle.class);
    consumers.stop(); // waits for the job's event listeners
    consumers.start();
    List<DeadLetter> letters =
        store.deadLetters().listFrom(listener.deadLetters(), queue, 0, 1).items();
    return new Outcome(takeRows(context), letters.stream().map(DeadLetter::reason).toList());
  }

  /** Reads the rows and the case's notes, and resets them. */
  private String takeRows(ConfigurableApplicationContext context) throws IOException {
    String rows =
        "stock %s, bookings %s"
            .formatted(
                server.sql("select quantity from stock where product = 1"),
                server
                    .sql(
                        "select order_id from bookings union all select order_id from invoice union all select order_id from parcel order by 1")
                    .lines()
                    .toList());
    // On MariaDB, deleted rows would leave gap locks in the unique index.
    server.sql(
        "update stock set quantity = 1000; truncate bookings; delete from invoice; delete from parcel; delete from orders");
    List<String> notes = context.getBean(TransactionCases.class).takeNotes();
    return notes.isEmpty() ? rows : rows + ", saw " + notes;
  }
}
