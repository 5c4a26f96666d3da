package io.levee.spring.patterns;

import io.levee.spring.store.JobOptions;
import io.levee.spring.store.QueueTemplate;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.transaction.event.TransactionPhase;

/**
 * One run of one pattern, and the steps that patterns are made of. A run has its own rows and jobs,
 * which it numbers from 1 to 99. Without the starter, the steps leave out the enqueue.
 */
abstract class Run {

  static final String QUEUE = "follow-ups";

  final List<String> notes = new CopyOnWriteArrayList<>();
  final List<Integer> jobsRun = new CopyOnWriteArrayList<>();
  private final List<Integer> jobsBesideRows = new CopyOnWriteArrayList<>();
  private final List<Integer> jobsAlone = new CopyOnWriteArrayList<>();

  final Service service;
  final Transactions tx;
  final Method method;

  /** The id of the run's counter. Those of its rows follow. */
  final long id;

  volatile boolean isJob;

  /** What a request has thrown. */
  volatile Throwable thrown;

  Run(Service service, Method method, long id) {
    this.service = service;
    this.tx = service.bean(Transactions.class);
    this.method = method;
    this.id = id;
  }

  final String name() {
    return method.getName() + " " + id;
  }

  final Pattern pattern() {
    return method.getAnnotation(Pattern.class);
  }

  final void execute() throws Throwable {
    try {
      method.invoke(this);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** Returns the jobs that must have run, once each, if these rows were committed. */
  final List<Integer> jobsDue(Collection<Integer> rows) {
    return Stream.concat(jobsBesideRows.stream().filter(rows::contains), jobsAlone.stream())
        .sorted()
        .toList();
  }

  final void insert(int row) {
    service.jdbc.update("insert into entry values (?)", id + row);
  }

  final void insertIntoSecond(int row) {
    service.secondJdbc.update("insert into entry values (?)", id + row);
  }

  /** Inserts a row, and enqueues its job. */
  final void book(int row) {
    insert(row);
    enqueueBeside(row);
  }

  /** Enqueues a job that must run exactly if {@code row} commits. */
  final void enqueueBeside(int row) {
    enqueueBeside(row, JobOptions.DEFAULT);
  }

  final void enqueueBeside(int row, Optional<QueueTemplate> injected) {
    injected.ifPresent(queues -> queues.enqueue(QUEUE, payload(row)));
    jobsBesideRows.add(row);
  }

  final void enqueueBeside(int row, JobOptions options) {
    withQueues(queues -> queues.enqueue(QUEUE, payload(row), options));
    jobsBesideRows.add(row);
  }

  /** Enqueues a job that must run, because there is no transaction for it to join. */
  final void enqueueAlone(int job) {
    jobsAlone.add(job);
    withQueues(queues -> queues.enqueue(QUEUE, payload(job)));
  }

  /** Expects the enqueue to throw. Its job must not run. */
  final void enqueueIsRefused(int job, String because) {
    withQueues(queues -> {
      try {
        queues.enqueue(QUEUE, payload(job));
        note("the enqueue was accepted");
      } catch (RuntimeException e) {
        if (!e.toString().contains(because)) {
          note(e);
        }
      }
    });
  }

  final void withQueues(Consumer<QueueTemplate> work) {
    service.queues.ifPresent(work);
  }

  final String payload(int job) {
    return name() + "#" + job;
  }

  final void noteRows() {
    note(
        service.jdbc.queryForList(
            "select id - ? from entry where id between ? and ? order by id",
            Integer.class,
            id,
            id,
            id + 99));
  }

  /** Records an observation, which must be the same with the starter. */
  final void note(Object observation) {
    notes.add(String.valueOf(observation));
  }

  final void catching(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      note(e.getClass().getSimpleName());
    }
  }

  final void on(TransactionPhase phase, Runnable work) {
    service.publish(new Transactions.Callback(phase, () -> noteAndRethrow(work)));
  }

  /** Spring only logs what a listener throws after the completion. */
  private void noteAndRethrow(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      note(e.getClass().getSimpleName());
      throw e;
    }
  }

  final void notePhases() {
    for (TransactionPhase phase : TransactionPhase.values()) {
      on(phase, () -> note(phase));
    }
  }

  static void fail() {
    throw new IllegalStateException("planned");
  }

  static Runnable failAfter(Runnable work) {
    return () -> {
      work.run();
      fail();
    };
  }

  /** A job waits for its interrupt. */
  final void outlastTimeout() throws InterruptedException {
    Thread.sleep(isJob ? Long.MAX_VALUE : Transactions.TIMEOUT_SECONDS * 1000 + 100);
  }
}
