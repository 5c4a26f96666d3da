package io.levee.spring.patterns;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.toMap;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import io.levee.store.DeadLetter;
import io.levee.store.MessageStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionTimeoutException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs each {@link Pattern} on a plain service and on one with the starter, and compares them. */
final class Comparison {

  private enum Mode {
    REQUEST,
    OPEN_VIEW,
    JOB
  }

  /** A run with the starter, and the run without it that is its oracle. */
  private record Pair(Mode mode, Run plain, Run actual) {}

  /** What a run has left in both databases, and what it has seen. */
  private record Outcome(List<Integer> rows, int counter, List<String> notes) {}

  private static final int WARM_UP = 5;
  private static final AtomicLong IDS = new AtomicLong();

  private final SoftAssertions softly = new SoftAssertions();
  private final List<Pair> pairs = new ArrayList<>();
  private final Service plain;
  private final Service starter;
  private final boolean jpa;

  Comparison(Service plain, Service starter, boolean jpa) {
    this.plain = plain;
    this.starter = starter;
    this.jpa = jpa;
  }

  void assertSameResults() {
    List<Method> patterns =
        Stream.of((jpa ? JpaPatterns.class : JdbcPatterns.class).getMethods())
            .filter(method -> method.isAnnotationPresent(Pattern.class))
            .sorted(comparing(Method::getName))
            .toList();
    List<Method> quick = patterns.stream().filter(pattern -> !timesOut(pattern)).toList();
    // The time-outs wait in the background, once the first patterns have loaded the classes.
    quick.subList(0, WARM_UP).forEach(this::runEverywhere);
    awaitJobs();
    List<CompletableFuture<Void>> waiting =
        patterns.stream()
            .filter(Comparison::timesOut)
            .flatMap(pattern -> prepare(pattern, false).stream())
            .map(Service::inThread)
            .toList();
    quick.subList(WARM_UP, quick.size()).forEach(this::runEverywhere);
    waiting.forEach(CompletableFuture::join);
    awaitJobs();

    Map<String, String> deadLetters = deadLetters();
    pairs.forEach(pair -> compare(pair, deadLetters.remove(pair.actual.name())));
    softly.assertThat(deadLetters).as("other dead letters").isEmpty();
    softly.assertAll();
  }

  private static boolean timesOut(Method pattern) {
    return pattern.getAnnotation(Pattern.class).in().equals("timeout");
  }

  private void runEverywhere(Method pattern) {
    prepare(pattern, jpa).forEach(Runnable::run);
  }

  /** Returns the steps that run a pattern on both services, in any order. */
  private List<Runnable> prepare(Method pattern, boolean alsoInView) {
    List<Runnable> steps = new ArrayList<>();
    Pair request = pair(Mode.REQUEST, newRun(plain, pattern));
    steps.add(() -> call(request.plain));
    steps.add(() -> call(request.actual));
    Run job = pair(Mode.JOB, request.plain).actual;
    job.isJob = true;
    steps.add(() -> job.withQueues(queues -> queues.enqueue(job.pattern().in(), job.name())));
    if (alsoInView) {
      Pair view = pair(Mode.OPEN_VIEW, newRun(plain, pattern));
      steps.add(() -> plain.inView(() -> call(view.plain)));
      steps.add(() -> starter.inView(() -> call(view.actual)));
    }
    return steps;
  }

  private Pair pair(Mode mode, Run oracle) {
    Pair pair = new Pair(mode, oracle, newRun(starter, oracle.method));
    pairs.add(pair);
    return pair;
  }

  private Run newRun(Service service, Method pattern) {
    long id = IDS.addAndGet(100);
    Run run = jpa ? new JpaPatterns(service, pattern, id) : new JdbcPatterns(service, pattern, id);
    run.tx.register(run);
    if (pattern.getDeclaringClass() == JpaPatterns.class) {
      plain
          .bean(Transactions.class)
          .joining(() -> plain.jdbc.update("insert into counter values (?, 0, 0)", id));
    }
    return run;
  }

  private static void call(Run run) {
    int resources = TransactionSynchronizationManager.getResourceMap().size();
    try {
      Transactions.class.getMethod(run.pattern().in(), String.class).invoke(run.tx, run.name());
    } catch (InvocationTargetException e) {
      run.thrown = e.getCause();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot call " + run.name(), e);
    }
    if (TransactionSynchronizationManager.getResourceMap().size() != resources) {
      run.note("left on the thread: " + TransactionSynchronizationManager.getResourceMap());
    }
  }

  /** A job's row is deleted after the job has run, so then there is nothing more to come. */
  private void awaitJobs() {
    List<String> queues =
        pairs.stream().map(pair -> pair.actual.pattern().in()).distinct().toList();
    String rows = "select count(*) from levee_jobs where queue = '" + Run.QUEUE + "'";
    try {
      Service.soon()
          .until(() ->
              queues.stream().allMatch(starter::isDrained)
                  && starter.isDrained(Run.QUEUE)
                  && plain.jdbc.queryForObject(rows, Integer.class) == 0);
    } catch (ConditionTimeoutException e) {
      softly.fail("Jobs are left behind", e); // the comparison says whose
    }
  }

  /** Returns the reasons by payload. */
  private Map<String, String> deadLetters() {
    return starter.bean(MessageStore.class).deadLetters().list("failed", 0, 1000).items().stream()
        .collect(
            toMap(letter -> letter.message().body().orElseThrow().toUtf8(), DeadLetter::reason));
  }

  private void compare(Pair pair, String deadLetter) {
    String name = pair.actual.method.getName() + " as " + pair.mode;
    Pattern pattern = pair.actual.pattern();
    Outcome expected = outcome(pair.plain);
    Outcome actual = outcome(pair.actual);
    Throwable thrown = pair.plain.thrown;
    if (pair.mode != Mode.JOB) {
      System.out.printf("%s: %s %s%n", name, expected, classes(thrown));
    }

    List<Integer> commits = IntStream.of(pattern.commits()).boxed().toList();
    if (!commits.contains(Pattern.VARIES)) {
      softly.assertThat(expected.rows).as("%s without the starter", name).isEqualTo(commits);
    }
    softly
        .assertThat(pair.actual.jobsRun.stream().sorted().toList())
        .as("jobs of %s, beside rows %s", name, actual.rows)
        .isEqualTo(pair.actual.jobsDue(actual.rows));

    if (pair.mode != Mode.JOB) {
      softly.assertThat(actual).as(name).isEqualTo(expected);
      softly.assertThat(classes(pair.actual.thrown)).as(name).isEqualTo(classes(thrown));
    } else if (!pattern.failsAJobWith().isEmpty() && plain.database.url().contains(pattern.on())) {
      softly.assertThat(actual.rows).as(name).isEmpty();
      softly
          .assertThat(deadLetter)
          .as("dead letter of %s", name)
          .containsPattern(pattern.failsAJobWith());
    } else if (thrown == null || pattern.completesAJob()) {
      softly.assertThat(actual).as(name).isEqualTo(expected);
      softly.assertThat(deadLetter).as("dead letter of %s", name).isNull();
    } else {
      softly.assertThat(actual).as(name).isEqualTo(expected);
      softly
          .assertThat(deadLetter)
          .as("dead letter of %s", name)
          .contains(getMostSpecificCause(thrown).getClass().getName());
    }
  }

  private Outcome outcome(Run run) {
    List<Integer> rows =
        Stream.of(plain.jdbc, plain.secondJdbc)
            .flatMap(jdbc ->
                jdbc
                    .queryForList(
                        "select id - %1$d from entry where id between %1$d and %1$d + 99"
                            .formatted(run.id),
                        Integer.class)
                    .stream())
            .sorted()
            .toList();
    int counter =
        plain.jdbc.queryForObject(
            "select coalesce(max(amount), 0) from counter where id = ?", Integer.class, run.id);
    return new Outcome(rows, counter, List.copyOf(run.notes));
  }

  /** Returns the classes of an exception and its causes. */
  private static List<String> classes(Throwable thrown) {
    return Stream.iterate(thrown, cause -> cause != null, Throwable::getCause)
        .map(cause -> cause.getClass().getSimpleName())
        .toList();
  }
}
