package io.levee.spring.store;

import io.levee.store.PlainText;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Observes each enqueue and each attempt with the application's registry. Its tracing handlers put
 * the trace context into the job's headers, and continue it from there.
 */
final class JobObservations {

  /** Without tracing an enqueue has nothing to hand on, and is not worth a timer. */
  private static final boolean TRACING =
      ClassUtils.isPresent("io.micrometer.tracing.Tracer", JobObservations.class.getClassLoader());

  private final Supplier<ObservationRegistry> registry;

  JobObservations(BeanFactory beans) {
    registry =
        SingletonSupplier.of(
            () ->
                beans
                    .getBeanProvider(ObservationRegistry.class)
                    .getIfUnique(() -> ObservationRegistry.NOOP));
  }

  /** Calls {@code enqueue} with the headers to store. */
  boolean enqueue(
      String queue, Map<String, String> headers, Predicate<Map<String, String>> enqueue) {
    if (!TRACING) {
      return enqueue.test(headers);
    }
    Map<String, String> carrier = new HashMap<>(headers);
    SenderContext<Map<String, String>> context = new SenderContext<>(Map::put, Kind.PRODUCER);
    context.setCarrier(carrier);
    return observation("levee.enqueue", context, queue, " send")
        .observe(() -> enqueue.test(carrier));
  }

  /** The observation lasts until the job's transaction has ended, if there is one. */
  void run(JobContext job, Callable<?> listener) throws Exception {
    ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get, Kind.CONSUMER);
    context.setCarrier(job.headers());
    Observation observation =
        observation("levee.job", context, job.queue(), " process")
            .highCardinalityKeyValue("attempt", Integer.toString(job.attempt()))
            .start();
    Attempt attempt = new Attempt(observation, observation.openScope());
    try {
      listener.call();
    } catch (Throwable e) {
      observation.error(e);
      attempt.end();
      throw e;
    }
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      // After the listener's own synchronizations, so that the trace has the flush and the events.
      TransactionSynchronizationManager.registerSynchronization(attempt);
    } else {
      attempt.end();
    }
  }

  private Observation observation(
      String name, Observation.Context context, String queue, String operation) {
    String label = PlainText.of(queue);
    return Observation.createNotStarted(name, () -> context, registry.get())
        .contextualName(label + operation)
        .lowCardinalityKeyValue("queue", label);
  }

  private record Attempt(Observation observation, Observation.Scope scope)
      implements TransactionSynchronization {

    @Override
    public void afterCompletion(int status) {
      if (status != STATUS_COMMITTED) {
        observation.error(
            new UnexpectedRollbackException("The job's transaction has not committed."));
      }
      end();
    }

    void end() {
      scope.close();
      observation.stop();
    }
  }
}
