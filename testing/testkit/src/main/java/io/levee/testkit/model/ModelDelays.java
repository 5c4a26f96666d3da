package io.levee.testkit.model;

import io.levee.store.DelayedJob;
import io.levee.store.Delays;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.WaitingRetry;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The delayed jobs and waiting retries of the model. */
record ModelDelays(ModelStore model) implements Delays {

  private static final Comparator<DelayedJob.Key> JOB_ORDER =
      Comparator.comparingLong(DelayedJob.Key::dueAtMillis)
          .thenComparingLong(DelayedJob.Key::number);
  private static final Comparator<WaitingRetry> RETRY_ORDER =
      Comparator.comparingLong(WaitingRetry::dueAtMillis)
          .thenComparing(retry -> retry.message().position());

  @Override
  public Page<DelayedJob> jobsAfter(Destination queue, DelayedJob.Key last, int limit) {
    return page(
        model.state().require(queue).delayed.stream()
            .map(job -> job.listed(model.limits()))
            .filter(job -> JOB_ORDER.compare(job.key(), last) > 0)
            .sorted(Comparator.comparing(DelayedJob::key, JOB_ORDER)),
        limit);
  }

  @Override
  public Optional<DelayedJob> findJob(Destination queue, MessageIdentity identity) {
    return model
        .state()
        .require(queue)
        .findDelayed(identity)
        .map(job -> job.listed(model.limits()));
  }

  @Override
  public Optional<InputStream> openBody(Destination queue, DelayedJob.Key job) {
    return model
        .state()
        .require(queue)
        .findDelayed(job)
        .map(found -> new ByteArrayInputStream(found.body().toArray()));
  }

  @Override
  public Page<WaitingRetry> retries(Destination queue, int limit) {
    return page(free(queue), limit);
  }

  @Override
  public Page<WaitingRetry> retriesAfter(Destination queue, WaitingRetry last, int limit) {
    return page(free(queue).filter(retry -> RETRY_ORDER.compare(retry, last) > 0), limit);
  }

  @Override
  public long retryCount(Destination queue) {
    return waiting(model.state().require(queue)).count();
  }

  @Override
  public OptionalLong retryDueAt(Position position) {
    return model.state().holder(position).stream()
        .filter(queue -> queue.isWaiting(position, model.nowMillis()))
        .mapToLong(queue -> queue.retryOf(position).availableAtMillis())
        .findFirst();
  }

  private Stream<WaitingRetry> free(Destination queue) {
    ModelState state = model.state();
    return waiting(state.require(queue))
        .filter(retry -> !state.isHeld(retry.message().position()))
        .sorted(RETRY_ORDER);
  }

  private Stream<WaitingRetry> waiting(ModelDestination queue) {
    return queue.messages.values().stream()
        .filter(message -> queue.isWaiting(message.position(), model.nowMillis()))
        .map(message ->
            new WaitingRetry(
                queue.retryOf(message.position()).availableAtMillis(),
                message.stored(model.limits())));
  }

  private static <T> Page<T> page(Stream<T> items, int limit) {
    List<T> all = items.toList();
    int size = Math.min(all.size(), PageRequest.first(limit).limit());
    return new Page<>(all.subList(0, size), size < all.size());
  }
}
