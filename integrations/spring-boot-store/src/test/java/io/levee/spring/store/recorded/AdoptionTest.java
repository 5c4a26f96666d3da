package io.levee.spring.store.recorded;

import static io.levee.spring.store.Queues.commit;
import static io.levee.spring.store.Queues.queues;
import static io.levee.spring.store.Queues.soon;
import static io.levee.spring.store.Queues.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.spring.store.JobContext;
import io.levee.spring.store.JobOptions;
import io.levee.spring.store.LeveeStoreAutoConfiguration;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import io.levee.store.Bytes;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizationAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.util.FileSystemUtils;

/** Jobs that never had a row. Those of 1.2.0 are plain messages, as the store's API writes them. */
@Tag("slow")
@SuppressWarnings("try") // a service works without being called
final class AdoptionTest {
  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  private static final Destination JOBS = Destination.queue("jobs");
  private static final Destination OWN = Destination.queue("own");
  private static final String PAUSED = "levee.listener.auto-startup=false";
  private static final long DAY = Duration.ofDays(1).toMillis();

  private final String url =
      "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
  private final JdbcTemplate database =
      new JdbcTemplate(new DriverManagerDataSource(url, "sa", ""));
  private final long tomorrow = System.currentTimeMillis() + DAY;

  @TempDir Path directory;

  @ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    TransactionManagerCustomizationAutoConfiguration.class,
    JdbcTemplateAutoConfiguration.class,
    LeveeStoreAutoConfiguration.class
  })
  static class Service {
    private final JdbcTemplate database;

    Service(JdbcTemplate database) {
      this.database = database;
    }

    @QueueListener(value = "jobs", attempts = 3, backoff = "1ms")
    void job(String name, JobContext job) {
      database.update("insert into done (name) values (?)", name + "/" + job.attempt());
    }

    @QueueListener(value = "mails", transactional = false)
    void mail(String name) {
      database.update("insert into done (name) select ? || count(*) from levee_jobs", name);
    }
  }

  @BeforeEach
  void createTable() {
    database.execute("create table done (id int auto_increment, name varchar)");
  }

  @AfterEach
  void dropDatabase() {
    database.execute("shutdown");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void theFirstStartGivesEachJobItsRowSoThatTheDiskCanGo(CapturedOutput log) {
    List<String> waiting = IntStream.range(0, 1100).mapToObj(n -> "job " + n % 700).toList();
    long[] retryDue = new long[1];
    edit(
        "old",
        store -> {
          for (Destination queue : List.of(JOBS, OWN)) {
            WorkQueue work =
                store.workQueue(queue, WorkQueueOptions.DEFAULT.deadLetteringTo("failed", 9));
            enqueue(store, queue, List.of("dead", "retrying"));
            work.reject(work.receive(0).orElseThrow(), "No such product");
            work.retry(work.receive(0).orElseThrow(), "Not yet", DAY);
            commit(store, tx -> tx.enqueueAt(queue, message("delayed"), tomorrow));
          }
          retryDue[0] = store.delays().retries(JOBS, 1).items().get(0).dueAtMillis();
          enqueue(store, JOBS, waiting);
        });
    List<Object> own = new ArrayList<>();
    edit("old", store -> own.addAll(ownMessages(store)));

    try (var first = start("old", PAUSED)) {
      MessageStore store = store(first);
      assertThat(rows()).isEqualTo(waiting.size() + 3);
      assertThat(store.browse(JOBS, PageRequest.first(2000)).items())
          .extracting(message -> store.readBody(message).toUtf8())
          .containsExactlyElementsOf(
              Stream.concat(Stream.of("retrying"), waiting.stream()).toList());
      assertTheLaterJobsStay(store, retryDue[0]);
      assertThat(ownMessages(store)).hasSize(3).isEqualTo(own);
      assertThat(log.getAll().lines().filter(line -> line.contains("only on this disk")))
          .map(line -> line.replaceAll(".* (\\S+) has messages .*", "$1"))
          .containsExactlyInAnyOrder("queue://own", "dlc://failed");
    }
    try (var replacement = start("new")) {
      awaitRows(3);
      assertThat(done()).isEqualTo(waiting.stream().map(name -> name + "/1").toList());
      MessageStore store = store(replacement);
      soon().untilAsserted(() -> assertTheLaterJobsStay(store, retryDue[0]));
      commit(
          store,
          tx -> tx.retryNow(store.delays().retries(JOBS, 1).items().get(0).message().position()));
      awaitRows(2);
      assertThat(done()).endsWith("retrying/2");
    }
  }

  @Test
  void aJobFromTheTimeWithoutADatabaseKeepsItsKey() {
    JobOptions waiting = JobOptions.DEFAULT.withKey("waiting");
    JobOptions delayed = JobOptions.DEFAULT.withKey("delayed").withDelay(Duration.ofDays(1));
    for (String name : List.of("first", "second")) {
      try (var local = new AnnotationConfigApplicationContext()) {
        TestPropertyValues.of("levee.directory=" + directory.resolve(name), "levee.disk-reserve=0")
            .applyTo(local);
        local.register(LeveeStoreAutoConfiguration.class);
        local.refresh();
        queues(local).enqueue("jobs", name, waiting);
        if (name.equals("first")) {
          queues(local).enqueue("jobs", "cancelled", delayed);
        }
      }
    }

    try (var first = start("first", PAUSED);
        var second = start("second", PAUSED)) {
      QueueTemplate queues = queues(second);
      assertThat(queues.enqueue("jobs", "duplicate", waiting)).isFalse();
      assertThat(queues.cancel("jobs", "delayed")).isTrue();
      first.getBean("leveeListeners", Lifecycle.class).start();
      second.getBean("leveeListeners", Lifecycle.class).start();

      awaitRows(0);
      assertThat(done()).containsExactlyInAnyOrder("first/1", "second/1");
    }
  }

  private void assertTheLaterJobsStay(MessageStore store, long retryDue) {
    assertThat(store.delays().jobs(JOBS, 9).items())
        .extracting(job -> job.body().orElseThrow().toUtf8(), job -> job.key().dueAtMillis())
        .containsExactly(tuple("delayed", tomorrow));
    assertThat(store.delays().retries(JOBS, 9).items())
        .extracting(retry -> retry.message().redeliveries(), retry -> retry.dueAtMillis())
        .containsExactly(tuple(1, retryDue));
    assertThat(store.deadLetters().listFrom("failed", JOBS, 0, 9).items())
        .extracting(letter -> store.readBody(letter.message()).toUtf8(), DeadLetter::reason)
        .containsExactly(tuple("dead", "No such product"));
  }

  private static List<Object> ownMessages(MessageStore store) {
    return Stream.of(
            store.browse(OWN, PageRequest.first(9)),
            store.delays().jobs(OWN, 9),
            store.deadLetters().listFrom("failed", OWN, 0, 9))
        .<Object>flatMap(page -> page.items().stream())
        .toList();
  }

  @Test
  void aStartThatDiesBetweenTheRowsAndTheStoreLosesAndDoublesNothing() {
    List<String> waiting = IntStream.range(0, 1100).mapToObj(n -> "job " + n).toList();
    edit(
        "old",
        store -> {
          enqueue(store, JOBS, waiting);
          commit(
              store,
              tx ->
                  IntStream.range(0, 1100)
                      .forEach(n -> tx.enqueueAt(JOBS, message("same"), tomorrow + n)));
        });
    start("empty").close(); // creates the tables

    for (int batch = 0; batch < 4; batch++) {
      int before = rows();
      Thread starting = Thread.currentThread();
      TransactionExecutionListener death =
          new TransactionExecutionListener() {
            @Override
            public void afterCommit(TransactionExecution transaction, Throwable failure) {
              if (Thread.currentThread().equals(starting) && rows() > before) {
                throw new CancellationException();
              }
            }
          };
      assertThatThrownBy(() -> with(death, "old", PAUSED))
          .hasRootCauseInstanceOf(CancellationException.class);
    }

    try (var last = start("old")) {
      awaitRows(1100);
      assertThat(done()).isEqualTo(waiting.stream().map(name -> name + "/1").toList());
      assertThat(store(last).delays().jobs(JOBS, 9999).items())
          .extracting(job -> job.key().dueAtMillis() - tomorrow)
          .isEqualTo(IntStream.range(0, 1100).mapToObj(Long::valueOf).toList());
    }
  }

  @Test
  void aCopyThatStartsWhenTheDelayedJobsAreDueRunsNoneAgain() throws IOException {
    edit(
        "first",
        store -> {
          enqueue(store, JOBS, List.of("same", "same"));
          commit(
              store,
              tx ->
                  IntStream.range(0, 2)
                      .forEach(n -> tx.enqueueAt(JOBS, message("same"), tomorrow)));
        });
    copy("first", "second");
    try (var first = start("first")) {
      MessageStore store = store(first);
      commit(
          store,
          tx -> store.delays().jobs(JOBS, 9).items().forEach(job -> tx.runJobNow(JOBS, job.key())));
      awaitRows(0);
    }

    StoreOptions later = OPTIONS.withClock(new ManualClock(Instant.ofEpochMilli(tomorrow + DAY)));
    try (var second = with(later, "second")) {
      queues(second).enqueue("jobs", "new");
      awaitRows(0);
      assertThat(done()).containsExactly("same/1", "same/1", "same/1", "same/1", "new/1");
    }
  }

  @Test
  void copiesThatStartTogetherCommitEachJobOnce() throws IOException {
    List<String> waiting = IntStream.range(0, 300).mapToObj(n -> "job " + n).toList();
    edit("first", store -> enqueue(store, JOBS, waiting));
    copy("first", "second");

    var starting = CompletableFuture.supplyAsync(() -> start("second"));
    try (var first = start("first");
        var second = starting.join()) {
      awaitRows(0);
      assertThat(done())
          .containsExactlyInAnyOrderElementsOf(waiting.stream().map(it -> it + "/1").toList());
    }
  }

  /** As two instances of 1.2.0 from one image, whose training run has created the store. */
  @Test
  void copiesThatWentTheirOwnWaysKeepTheirEqualJobs() throws IOException {
    edit("first", store -> {});
    copy("first", "second");

    for (String name : List.of("first", "second")) {
      edit(
          name,
          store -> {
            enqueue(store, JOBS, List.of("same"));
            commit(store, tx -> tx.enqueueAt(JOBS, message("same"), tomorrow));
          });
      start(name, PAUSED).close();
    }

    assertThat(rows()).isEqualTo(4);
  }

  @Test
  void aMessageOfTheStoresApiHasItsRowWhenItRuns() {
    try (var service = start("service")) {
      enqueue(store(service), Destination.queue("mails"), List.of("rows: "));

      soon().until(() -> !done().isEmpty());
      awaitRows(0);
      assertThat(done()).containsExactly("rows: 1");
    }
  }

  @Test
  void eachUndoOfAPurgeRunsTheJobOnceAlsoInACopy() throws IOException {
    Message purged;
    try (var service = start("first", PAUSED)) {
      MessageStore store = store(service);
      queues(service).enqueue("jobs", "purged");
      StoredMessage stored = store.browse(JOBS, PageRequest.first(1)).items().get(0);
      purged = message("purged").withIdentity(stored.identity().orElseThrow());
      store.purge(JOBS);
      awaitRows(0);
    }
    edit("first", store -> commit(store, tx -> tx.enqueue(JOBS, purged)));
    copy("first", "second");

    for (String name : List.of("first", "second")) {
      try (var service = start(name)) {
        awaitRows(0);
      }
    }

    assertThat(done()).containsExactly("purged/1");
  }

  @Test
  void anImportedJobWhoseRowExistsGetsNoSecond() throws IOException {
    Message exported;
    try (var service = start("source", PAUSED)) {
      queues(service).enqueue("jobs", "imported");
      StoredMessage stored = store(service).browse(JOBS, PageRequest.first(1)).items().get(0);
      exported = message("imported").withIdentity(stored.identity().orElseThrow());
    }
    edit("first", store -> commit(store, tx -> tx.enqueue(JOBS, exported)));
    copy("first", "second");

    for (String name : List.of("first", "second", "source")) {
      try (var service = start(name)) {
        awaitRows(0);
        soon().until(() -> store(service).find(JOBS).orElseThrow().messageCount() == 0);
      }
    }

    assertThat(done()).containsExactly("imported/1");
  }

  @Test
  void aJobThatTheDatabaseRefusesIsKeptAndHoldsUpNoOther() {
    start("empty").close();
    database.execute("alter table levee_jobs add constraint small check (length(payload) < 99)");
    String large = "x".repeat(2 << 20);
    edit("old", store -> enqueue(store, JOBS, List.of("before", large, "after")));

    try (var service = start("old")) {
      MessageStore store = store(service);
      awaitRows(0);
      DeadLetter letter =
          soon()
              .until(
                  () -> store.deadLetters().list("failed", 0, 9).items(), found -> !found.isEmpty())
              .get(0);
      assertThat(letter.reason()).contains("Raise the database's limit");

      database.execute("alter table levee_jobs drop constraint small");
      commit(store, tx -> tx.restore(letter.message().position(), Optional.empty()));
      soon().until(() -> done().size() == 3);
      assertThat(done()).containsExactly("before/1", "after/1", large + "/1");
    }
  }

  @Test
  void anAdoptionDeletesTheReceiptsOfMoreThanNinetyDays() {
    start("empty").close();
    String insert = "insert into levee_adopted (id, adopted_at) values (?, ?)";
    database.update(insert, "old", System.currentTimeMillis() - 91 * DAY);
    database.update(insert, "young", System.currentTimeMillis() - 89 * DAY);
    edit("old", store -> enqueue(store, JOBS, List.of("job")));

    start("old").close();

    assertThat(database.queryForList("select id from levee_adopted", String.class))
        .hasSize(2)
        .contains("young");
  }

  private ConfigurableApplicationContext start(String name, String... properties) {
    return with(OPTIONS, name, properties);
  }

  /** Not a {@code SpringApplication}, since two of those cannot set up the logging at once. */
  private ConfigurableApplicationContext with(Object bean, String name, String... properties) {
    var context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of(
            "levee.directory=" + directory.resolve(name),
            "levee.disk-reserve=0",
            "levee.jobs.takeover-after=1s",
            "spring.datasource.url=" + url)
        .and(properties)
        .applyTo(context);
    context.getBeanFactory().registerSingleton("extra", bean);
    context.register(Service.class);
    context.refresh();
    return context;
  }

  private void edit(String name, Consumer<MessageStore> work) {
    try (MessageStore store =
        LevelDbMessageStore.open(directory.resolve(name + "/store"), OPTIONS)) {
      List.of(JOBS, OWN, Destination.deadLetterChannel("failed")).forEach(store::declare);
      work.accept(store);
    }
  }

  private void copy(String from, String to) throws IOException {
    FileSystemUtils.copyRecursively(directory.resolve(from), directory.resolve(to));
  }

  private static void enqueue(MessageStore store, Destination queue, List<String> bodies) {
    commit(store, tx -> bodies.forEach(body -> tx.enqueue(queue, message(body))));
  }

  private static Message message(String body) {
    return Message.of(Bytes.EMPTY, Bytes.utf8(body));
  }

  private void awaitRows(int count) {
    soon().until(this::rows, rows -> rows == count);
  }

  private int rows() {
    return database.queryForObject("select count(*) from levee_jobs", Integer.class);
  }

  private List<String> done() {
    return database.queryForList("select name from done order by id", String.class);
  }
}
