package io.levee.spring.store;

import static io.levee.spring.store.Queues.count;
import static io.levee.spring.store.Queues.queues;
import static io.levee.spring.store.Queues.rows;
import static io.levee.spring.store.Queues.soon;
import static io.levee.spring.store.Queues.store;
import static io.levee.spring.store.Queues.takeDeadLetter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.zaxxer.hikari.HikariDataSource;
import io.levee.spring.store.PayloadTypesTest.Card;
import io.levee.spring.store.PayloadTypesTest.Invoice;
import io.levee.spring.store.PayloadTypesTest.Mail;
import io.levee.spring.store.PayloadTypesTest.Payment;
import io.levee.spring.store.PayloadTypesTest.Wire;
import io.levee.store.Destination;
import io.levee.store.WaitingRetry;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.samples.clinic.Visits;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What a listener can declare, and what it gets. */
@Tag("slow")
final class ListenerFeaturesTest {

  @TempDir Path directory;
  private final List<Object> seen = new CopyOnWriteArrayList<>();

  private void awaitSeen(Object... expected) {
    soon().until(() -> seen.size() >= expected.length);
    assertThat(seen).containsExactly(expected);
    seen.clear();
  }

  class Retries {
    @QueueListener(value = "three", attempts = 3)
    void three(String text, JobContext job) throws IOException {
      seen.add(job.queue() + job.attempt());
      throw new IOException("never");
    }

    @QueueListener(value = "patient", backoff = "${first:5ms}, 7h")
    void patient(String text, JobContext job) {
      seen.add(job.attempt());
      throw new IllegalStateException("never");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void attemptsAreNumberedAndEachListenerHasItsBackoff(boolean database) {
    JobRunners.of(directory, database)
        .withBean(Retries.class, Retries::new)
        .run(context -> {
          queues(context).enqueue("three", "x");
          assertThat(takeDeadLetter(store(context))).contains("never");
          awaitSeen("three1", "three2", "three3");

          long start = System.currentTimeMillis();
          long backoff = Duration.ofHours(7).toMillis();
          queues(context).enqueue("patient", "x");
          Callable<List<WaitingRetry>> waiting =
              () -> store(context).delays().retries(Destination.queue("patient"), 1).items();
          soon()
              .until(waiting, all -> all.stream().anyMatch(it -> it.message().redeliveries() == 2));
          assertThat(waiting.call().getFirst().dueAtMillis() - backoff)
              .isBetween(start, System.currentTimeMillis() + 1);
          awaitSeen(1, 2);
        });
  }

  class Hopeless {
    @QueueListener(value = "writes", attempts = 2, noRetryFor = IOException.class)
    void writes(String failure) throws IOException {
      fail(failure);
    }

    @QueueListener(value = "reads", attempts = 2, noRetryFor = IOException.class)
    @Transactional(readOnly = true)
    void reads(String failure) throws IOException {
      fail(failure);
    }

    @QueueListener(
        value = "outside",
        attempts = 2,
        noRetryFor = IOException.class,
        transactional = false)
    void outside(String failure) throws IOException {
      fail(failure);
    }

    @QueueListener(value = "bugs", attempts = 2, noRetryFor = RuntimeException.class)
    @Transactional(readOnly = true)
    void bugs(String failure) throws IOException {
      fail(failure);
    }

    @QueueListener("numbers")
    @Transactional(readOnly = true)
    void numbers(long number) {
      seen.add(number);
    }

    private void fail(String failure) throws IOException {
      seen.add(failure);
      switch (failure) {
        case "subclass" -> throw new FileNotFoundException(failure);
        case "cause" -> throw new UncheckedIOException(new IOException(failure));
        default -> throw new AssertionError(failure);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void listedExceptionsSkipTheRetriesAlsoAsACause(boolean database) {
    JobRunners.of(directory, database)
        .withBean(Hopeless.class, Hopeless::new)
        .run(context -> {
          for (String queue : List.of("writes", "reads", "outside")) {
            for (String failure : List.of("subclass", "cause")) {
              queues(context).enqueue(queue, failure);
              assertThat(takeDeadLetter(store(context))).contains(failure);
              awaitSeen(failure);
            }
            queues(context).enqueue(queue, "other");
            assertThat(takeDeadLetter(store(context))).contains("other");
            awaitSeen("other", "other");
          }

          // What wraps a checked exception on its way is none of the listener's exceptions.
          queues(context).enqueue("bugs", "subclass");
          assertThat(takeDeadLetter(store(context))).contains("subclass");
          awaitSeen("subclass", "subclass");

          Queues.enqueueUnchecked(store(context), "numbers", "seven");
          soon().until(() -> count(store(context), "numbers") == 0);
          store(context).flush(); // a commit shows in one destination after the other
          assertThat(store(context).deadLetters().list("failed", 0, 9).items())
              .singleElement()
              .satisfies(letter -> assertThat(letter.reason()).contains("Cannot read"))
              .satisfies(letter -> assertThat(letter.redeliveries()).isOne());
        });
  }

  final class Headers {
    @QueueListener("headers")
    void receive(String text, JobContext job) {
      if (job.attempt() == 1) {
        throw new IllegalStateException("once");
      }
      seen.add(job.headers());
    }
  }

  private static final Map<String, String> HEADERS =
      Map.of(
          "", "no name",
          "empty", "",
          "a=b&c", "100% + %41 job?",
          "Größe 😀", "line\r\n\0\u001b[2J '\"\\",
          "case", "a",
          "Case", "x".repeat(60_000));

  private static JobOptions withHeaders() {
    JobOptions options = JobOptions.DEFAULT;
    for (Map.Entry<String, String> header : HEADERS.entrySet()) {
      options = options.withHeader(header.getKey(), header.getValue());
    }
    return options;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void headersArriveWithAnyTextOrAreRefused(boolean database) {
    JobRunners.of(directory, database)
        .withBean(Headers.class, Headers::new)
        .run(context -> {
          QueueTemplate queues = queues(context);
          JobOptions tooLong = JobOptions.DEFAULT.withHeader("a", "x".repeat(70_000));
          JobOptions halfAPair = JobOptions.DEFAULT.withHeader("a", "😀".substring(0, 1));
          assertThatIllegalArgumentException()
              .isThrownBy(() -> queues.enqueue("headers", "x", tooLong))
              .withMessageContaining("Put large values into the payload");
          assertThatIllegalArgumentException()
              .isThrownBy(() -> queues.enqueue("headers", "x", halfAPair))
              .withMessageContaining("valid Unicode");

          queues.enqueue("headers", "x", withHeaders());
          awaitSeen(HEADERS);
          queues.enqueue("headers", "x", withHeaders().withDelay(Duration.ofMillis(20)));
          awaitSeen(HEADERS);
          queues.enqueue("headers", "x");
          awaitSeen(Map.of());
        });
  }

  abstract class Typed<T> {
    @QueueListener("payments")
    void settle(List<T> payments) {
      seen.add(payments);
    }
  }

  final class Payloads extends Typed<Payment> {
    @QueueListener("mail")
    void send(Mail mail) {
      seen.add(mail.to);
    }
  }

  @Test
  void aPayloadIsCheckedAgainstItsListener() {
    JobRunners.onH2(directory)
        .withBean(Payloads.class, Payloads::new)
        .run(context -> {
          List<Payment> payments = List.of(new Card("1234"), new Wire("XX00"));
          queues(context).enqueue("payments", payments);
          awaitSeen(payments);

          assertThatIllegalArgumentException()
              .isThrownBy(() -> queues(context).enqueue("mail", new Invoice()))
              .withMessageContainingAll("to queue 'mail'", "would arrive as", "@JsonTypeInfo");
          queues(context).enqueue("mail", Map.of("to", "b@example.org"));
          awaitSeen("b@example.org");
        });
  }

  @Test
  void payloadsAndHeadersReachAnotherInstance() {
    List<Payment> payments = List.of(new Card("1234"), new Wire("XX00"));
    ApplicationContextRunner instance =
        JobRunners.onH2(directory.resolve("web"))
            .withPropertyValues("levee.jobs.takeover-after=400ms");
    instance.run(web ->
        instance
            .withPropertyValues("levee.directory=" + directory.resolve("worker"))
            .withBean(Payloads.class, Payloads::new)
            .withBean(Headers.class, Headers::new)
            .run(worker -> {
              queues(web).enqueue("payments", payments);
              awaitSeen(payments);
              queues(web).enqueue("headers", "x", withHeaders());
              awaitSeen(HEADERS);
              assertThatIllegalArgumentException()
                  .isThrownBy(() -> queues(web).enqueue("mail", new Invoice()));
            }));
  }

  class Calls {
    final CountDownLatch answer = new CountDownLatch(1);

    @QueueListener(value = "mail", concurrency = 6, transactional = false)
    void mail(long id) throws InterruptedException {
      call();
    }

    @QueueListener(value = "http", concurrency = 6)
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    void http(long id) throws InterruptedException {
      call();
    }

    private void call() throws InterruptedException {
      seen.add(TransactionSynchronizationManager.isActualTransactionActive());
      answer.await();
    }
  }

  @Test
  void aListenerOutsideATransactionHoldsNoConnection() {
    Calls calls = new Calls();
    JobRunners.onH2(directory)
        .withPropertyValues("spring.datasource.hikari.maximum-pool-size=2")
        .withBean(Calls.class, () -> calls)
        .run(context -> {
          for (int id = 0; id < 6; id++) {
            queues(context).enqueue("mail", id);
            queues(context).enqueue("http", id);
          }
          soon().until(() -> seen.size() == 12);
          var pool = context.getBean(HikariDataSource.class).getHikariPoolMXBean();
          soon().until(() -> pool.getActiveConnections() == 0);
          assertThat(rows(context)).as("a job is removed after it has run").isEqualTo(12);

          calls.answer.countDown();
          soon().until(() -> rows(context) == 0);
          assertThat(seen).hasSize(12).containsOnly(false);
        });
  }

  @Test
  void aListenerInAPackageOfSpringRuns() {
    JobRunners.onH2(directory)
        .withBean(Visits.class)
        .run(context -> {
          queues(context).enqueue("visits", 1);
          soon().until(() -> context.getBean(Visits.class).received.contains(1L));
        });
  }

  static final class Returns {
    @QueueListener("q")
    String receive(String job) {
      return job;
    }
  }

  @Test
  void aRefusedListenerFailsTheStartWithItsName() {
    ApplicationContextRunner runner = JobRunners.onH2(directory);

    assertRefused(
        runner.withBean(Returns.class), "Returns.receive cannot be a @QueueListener. It must");
    assertRefused(
        runner.withBean("first", Visits.class).withBean("second", Visits.class),
        "Give each listener its own queue");
  }

  private static void assertRefused(ApplicationContextRunner runner, String message) {
    runner.run(context -> assertThat(context).getFailure().hasMessageContaining(message));
  }
}
