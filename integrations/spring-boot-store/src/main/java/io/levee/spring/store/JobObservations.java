package io.levee.spring.store;

import io.levee.store.PlainText;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * With Micrometer Tracing, observes each enqueue and each attempt. The registry's handlers put the
 * trace context into the job's headers, and continue it from there. Without it, only times the
 * attempts, because an observation costs a short job several percent.
 */
final class JobObservations {

  static final String ATTEMPT = "levee.job";

  /** Records attempts as the meter handler of an observation would. */
  interface Timers {
    void record(String queue, Optional<Throwable> failure, long nanos);
  }

  private final boolean tracing;
  private final Supplier<ObservationRegistry> registry;
  private final Supplier<Timers> timers;

  JobObservations(ConfigurableListableBeanFactory beans) {
    tracing = new OptionalTypes(beans).find("io.micrometer.tracing.Tracer").isPresent();
    registry = lazy(beans, ObservationRegistry.class, ObservationRegistry.NOOP);
    timers = lazy(beans, Timers.class, (queue, failure, nanos) -> {});
  }

  private static <T> Supplier<T> lazy(BeanFactory beans, Class<T> type, T otherwise) {
    return SingletonSupplier.of(() -> beans.getBeanProvider(type).getIfUnique(() -> otherwise));
  }

  /** Calls {@code enqueue} with the headers to store. */
  boolean enqueue(
      String queue, Map<String, String> headers, Predicate<Map<String, String>> enqueue) {
    if (!tracing) {
      return enqueue.test(headers);
    }
    Map<String, String> carrier = new HashMap<>(headers);
    SenderContext<Map<String, String>> context = new SenderContext<>(Map::put, Kind.PRODUCER);
    context.setCarrier(carrier);
    return observation("levee.enqueue", context, queue, " send")
        .observe(() -> enqueue.test(carrier));
  }

  /** The attempt lasts until the job's transaction has ended, if there is one. */
  void run(JobContext job, Callable<?> listener) throws Exception {
    Attempt attempt = tracing ? observe(job) : time(job);
    try {
      listener.call();
    } catch (Throwable e) {
      attempt.end(Optional.of(e));
      throw e;
    }
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      // After the listener's own synchronizations, so that the trace has the flush and the events.
      TransactionSynchronizationManager.registerSynchronization(attempt);
    } else {
      attempt.end(Optional.empty());
    }
  }

  private Attempt time(JobContext job) {
    long begin = System.nanoTime();
    return failure -> timers.get().record(job.queue(), failure, System.nanoTime() - begin);
  }

  private Attempt observe(JobContext job) {
    ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get, Kind.CONSUMER);
    context.setCarrier(job.headers());
    Observation observation =
        observation(ATTEMPT, context, job.queue(), " process")
            .highCardinalityKeyValue("attempt", Integer.toString(job.attempt()))
            .start();
    Observation.Scope scope = observation.openScope();
    return failure -> {
      failure.ifPresent(observation::error);
      scope.close();
      observation.stop();
    };
  }

  private Observation observation(
      String name, Observation.Context context, String queue, String operation) {
    String label = PlainText.of(queue);
    return Observation.createNotStarted(name, () -> context, registry.get())
        .contextualName(label + operation)
        .lowCardinalityKeyValue("queue", label);
  }

  private interface Attempt extends TransactionSynchronization {
    void end(Optional<Throwable> failure);

    @Override
    default void afterCompletion(int status) {
      end(
          status == STATUS_COMMITTED
              ? Optional.empty()
              : Optional.of(
                  new UnexpectedRollbackException("The job's transaction has not committed.")));
    }
  }
}
