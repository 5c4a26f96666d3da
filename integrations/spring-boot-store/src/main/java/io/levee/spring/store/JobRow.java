package io.levee.spring.store;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import java.util.Optional;

/**
 * The content of a row of {@code levee_jobs}.
 *
 * @param attempts how many have failed
 * @param channel the dead-letter channel, if the job is a dead letter
 */
record JobRow(
    String id,
    String queue,
    long dueMillis,
    JobOptions.Priority priority,
    int attempts,
    Optional<String> channel,
    String reason,
    Bytes header,
    Bytes body) {

  static JobRow of(String id, OutgoingJob job, long nowMillis) {
    return new JobRow(
        id,
        job.queue(),
        job.dueMillis(nowMillis),
        job.options().priority(),
        0,
        Optional.empty(),
        "",
        job.header(),
        job.body());
  }

  /** Returns where the store keeps a job. */
  static Destination destination(String queue, Optional<String> channel) {
    return channel.map(Destination::deadLetterChannel).orElseGet(() -> Destination.queue(queue));
  }

  Destination destination() {
    return destination(queue, channel);
  }
}
