package io.levee.cli.message;

import io.levee.leveldb.edit.Subject;
import io.levee.store.DelayedJob;
import io.levee.store.Delays;
import io.levee.store.DestinationInfo;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The delayed jobs of a queue, in the order in which they are due. */
public final class DelayedJobSource implements MessageSource {

  private static final int PAGE = 500;

  private final Delays delays;
  private final DestinationInfo queue;
  private final JmsDecoder decoder = JmsDecoder.strict();

  public DelayedJobSource(Delays delays, DestinationInfo queue) {
    this.delays = delays;
    this.queue = queue;
  }

  @Override
  public String name() {
    return "schedule of " + queue.destination();
  }

  @Override
  public long count() {
    return queue.delayedCount();
  }

  @Override
  public boolean hasGroups() {
    return true;
  }

  @Override
  public List<FoundMessage> after(Bookmark position) {
    DelayedJob.Key last = new DelayedJob.Key(Math.max(0, position.group()), position.number());
    return delays.jobsAfter(queue.destination(), last, PAGE).items().stream()
        .map(this::found)
        .toList();
  }

  @Override
  public Optional<FoundMessage> lookUp(String id) {
    return DestinationSource.identity(id)
        .flatMap(identity -> delays.findJob(queue.destination(), identity))
        .map(this::found)
        .filter(job -> job.id().equals(Optional.of(id)));
  }

  public FoundMessage found(DelayedJob job) {
    Bookmark position = new Bookmark(job.key().dueAtMillis(), job.key().number());
    RawBody body = RawBody.of(delays, queue.destination(), job);
    Optional<JmsMessage> jms = decoder.decode(job.header(), body);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("dueAt", Instant.ofEpochMilli(job.key().dueAtMillis()));
    fields.put("storedAt", Instant.ofEpochMilli(job.storedAtMillis()));
    if (queue.options().lanes() > 1) {
      fields.put("lane", job.lane());
    }
    if (jms.isEmpty()) {
      if (job.expiresAtMillis() != 0) {
        fields.put("expiresAt", Instant.ofEpochMilli(job.expiresAtMillis()));
      }
      fields.put("redeliveries", 0);
      fields.put("header", job.header());
    }
    return FoundMessage.delayed(
        position,
        FoundMessage.idOf(jms).or(() -> job.identity().map(DestinationSource::text)),
        fields,
        body,
        jms,
        new Subject.Job(queue.destination(), job.key()));
  }
}
