package io.levee.spring.store;

import static io.levee.spring.store.Queues.soon;
import static org.assertj.core.api.Assertions.assertThat;

import brave.Span;
import brave.Tracing;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BravePropagator;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.brave.bridge.W3CPropagation;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A trace goes on from the enqueue to the job, with Brave as Spring Boot sets it up. */
@Tag("slow")
final class TracingTest {

  private final List<MutableSpan> spans = new CopyOnWriteArrayList<>();
  private final List<String> tracesInJobs = new CopyOnWriteArrayList<>();

  @AutoClose
  private final Tracing brave =
      Tracing.newBuilder()
          .propagationFactory(new W3CPropagation())
          .traceId128Bit(true)
          .supportsJoin(false)
          .addSpanHandler(
              new SpanHandler() {
                @Override
                public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                  return spans.add(span);
                }
              })
          .build();

  private final Tracer tracer =
      new BraveTracer(brave.tracer(), new BraveCurrentTraceContext(brave.currentTraceContext()));
  private final ObservationRegistry registry = ObservationRegistry.create();

  @TempDir Path directory;

  TracingTest() {
    BravePropagator propagator = new BravePropagator(brave);
    registry
        .observationConfig()
        .observationHandler(
            new FirstMatchingCompositeObservationHandler(
                new PropagatingReceiverTracingObservationHandler<>(tracer, propagator),
                new PropagatingSenderTracingObservationHandler<>(tracer, propagator),
                new DefaultTracingObservationHandler(tracer)));
  }

  final class Listeners {
    @QueueListener("orders")
    void order(String order, JobContext job) throws IOException {
      noteTrace();
      if (order.equals("fails") && job.attempt() == 1) {
        throw new IOException("not yet");
      }
    }

    @QueueListener(value = "mail", transactional = false)
    void mail(String mail) {
      noteTrace();
    }

    @QueueListener("late")
    void late(String text, JobContext job) {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
              if (job.attempt() == 1) {
                throw new IllegalStateException("the flush fails");
              }
            }

            @Override
            public void afterCompletion(int status) {
              noteTrace();
            }
          });
    }
  }

  private void noteTrace() {
    tracesInJobs.add(tracer.currentSpan().context().traceId());
  }

  private ApplicationContextRunner traced(ApplicationContextRunner runner) {
    return runner
        .withBean(ObservationRegistry.class, () -> registry)
        .withBean(Listeners.class, Listeners::new);
  }

  /** Returns the trace id of a request that enqueues. */
  private String request(QueueTemplate queues, String queue, String payload) {
    return Observation.createNotStarted("request", registry)
        .observe(() -> {
          queues.enqueue(queue, payload);
          return tracer.currentSpan().context().traceId();
        });
  }

  private List<MutableSpan> awaitSpans(String name, int count) {
    return soon()
        .until(
            () -> spans.stream().filter(span -> span.name().equals(name)).toList(),
            found -> found.size() == count);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachAttemptContinuesTheTraceOfItsEnqueue(boolean database) {
    traced(JobRunners.of(directory, database))
        .run(context -> {
          QueueTemplate queues = context.getBean(QueueTemplate.class);
          String first = request(queues, "orders", "fails");
          List<MutableSpan> attempts = awaitSpans("orders process", 2);
          MutableSpan send = awaitSpans("orders send", 1).get(0);

          assertThat(send.kind()).isEqualTo(Span.Kind.PRODUCER);
          assertThat(send.parentId()).isEqualTo(awaitSpans("request", 1).get(0).id());
          assertThat(attempts).extracting(MutableSpan::parentId).containsOnly(send.id());
          assertThat(attempts).extracting(span -> span.tag("attempt")).containsExactly("1", "2");
          assertThat(attempts.get(0).error()).hasMessage("not yet");
          assertThat(attempts.get(1).error()).isNull();

          String second = request(queues, "orders", "on the same thread");
          awaitSpans("orders process", 3);
          String third = request(queues, "mail", "outside a transaction");
          awaitSpans("mail process", 1);
          assertThat(tracesInJobs).containsExactly(first, first, second, third);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSpanOfAnAttemptIncludesItsCommit(boolean database) {
    traced(JobRunners.of(directory, database))
        .run(context -> {
          String trace = request(context.getBean(QueueTemplate.class), "late", "x");

          List<MutableSpan> attempts = awaitSpans("late process", 2);
          assertThat(attempts.get(0).error()).hasMessageContaining("has not committed");
          assertThat(attempts.get(1).error()).isNull();
          assertThat(tracesInJobs).containsExactly(trace, trace);
        });
  }

  @Test
  void theTraceSurvivesATakeover() {
    ApplicationContextRunner instance =
        traced(JobRunners.onH2(directory.resolve("a")))
            .withPropertyValues("levee.jobs.takeover-after=400ms");
    List<String> sent = new CopyOnWriteArrayList<>();
    instance
        .withPropertyValues("levee.listener.auto-startup=false")
        .run(context -> sent.add(request(context.getBean(QueueTemplate.class), "orders", "x")));

    instance
        .withPropertyValues("levee.directory=" + directory.resolve("b"))
        .run(context -> awaitSpans("orders process", 1));

    assertThat(tracesInJobs).hasSize(1).isEqualTo(sent);
  }
}
