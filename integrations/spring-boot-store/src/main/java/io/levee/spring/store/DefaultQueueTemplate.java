package io.levee.spring.store;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.PlainText;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Turns payloads into jobs. It passes on only the hash of a key, which is all that a store without
 * a database keeps, so that {@link Adoption} can give the job a row with the same key.
 */
final class DefaultQueueTemplate implements QueueTemplate {

  private final Supplier<JobStore> jobs;
  private final PayloadConverter converter;
  private final JobObservations observations;
  private final Function<String, Optional<Type>> payloadTypes;

  /** {@code payloadTypes} returns the parameter type of this application's listener of a queue. */
  DefaultQueueTemplate(
      Supplier<JobStore> jobs,
      PayloadConverter converter,
      JobObservations observations,
      Function<String, Optional<Type>> payloadTypes) {
    this.jobs = jobs;
    this.converter = converter;
    this.observations = observations;
    this.payloadTypes = payloadTypes;
  }

  @Override
  public void enqueue(String queue, Object payload) {
    enqueue(queue, payload, JobOptions.DEFAULT);
  }

  @Override
  public void enqueueAfter(String queue, Object payload, Duration delay) {
    enqueue(queue, payload, JobOptions.DEFAULT.withDelay(delay));
  }

  @Override
  public void enqueueAt(String queue, Object payload, Instant time) {
    enqueue(queue, payload, JobOptions.DEFAULT.withDueTime(time));
  }

  @Override
  public boolean enqueue(String queue, Object payload, JobOptions options) {
    String name = Destination.queue(queue).name();
    Bytes body = body(name, payload);
    JobOptions hashed = options.key().map(JobIds::hash).map(options::withKey).orElse(options);
    return observations.enqueue(
        name,
        options.headers(),
        headers ->
            jobs.get().enqueue(new OutgoingJob(name, JobHeaders.encode(headers), body, hashed)));
  }

  @Override
  public boolean cancel(String queue, String key) {
    String hash = JobIds.hash(Objects.requireNonNull(key, "key"));
    return jobs.get().cancel(Destination.queue(queue).name(), hash);
  }

  private Bytes body(String queue, Object payload) {
    if (payload == null) {
      throw new IllegalArgumentException(
          "The payload for queue '%s' must not be null.".formatted(PlainText.of(queue)));
    }
    Optional<Type> declared = payloadTypes.apply(queue);
    try {
      return Bytes.copyOf(
          declared.isPresent()
              ? converter.write(payload, declared.get())
              : converter.write(payload));
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException(
          "Cannot write a %s to queue '%s': %s"
              .formatted(payload.getClass().getName(), PlainText.of(queue), e.getMessage()),
          e);
    }
  }
}
