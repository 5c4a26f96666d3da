package io.levee.cli.message;

import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JobEntry;
import io.levee.activemq.schema.JobKey;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.damage.DamagedRecords.Damaged;
import io.levee.store.CollectionInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The jobs of a broker's scheduler, in the order in which they are due. */
public final class JobSource implements MessageSource {

  public static final String SCHEME = "scheduler://";

  private static final int PAGE = 500;

  private final MessageStore store;
  private final CollectionInfo collection;
  private final String scheduler;
  private final JmsDecoder decoder = JmsDecoder.strict();

  JobSource(MessageStore store, CollectionInfo collection) {
    this.store = store;
    this.collection = collection;
    this.scheduler = BrokerCollections.schedulerOf(collection.name()).orElseThrow();
  }

  @Override
  public String name() {
    return SCHEME + scheduler;
  }

  @Override
  public long count() {
    return JobEntry.count(collection);
  }

  @Override
  public boolean hasGroups() {
    return true;
  }

  @Override
  public List<FoundMessage> after(Bookmark position) {
    return page(position, PAGE);
  }

  /** Empty if that job is gone. */
  Optional<FoundMessage> at(Bookmark position) {
    return page(new Bookmark(position.group(), position.number() - 1), 1).stream()
        .filter(job -> job.position().equals(position))
        .findAny();
  }

  private List<FoundMessage> page(Bookmark position, int size) {
    long due = Math.max(0, position.group());
    try {
      return JobEntry.after(store, scheduler, due, position.number(), size).stream()
          .map(job -> found(job, decoder))
          .toList();
    } catch (StoreException e) { // a page fails only if it would begin with the damaged job
      JobKey key =
          JobKey.ofJob(DamagedRecords.namedBy(e).flatMap(Damaged::item).orElseThrow(() -> e));
      return List.of(FoundMessage.unreadable(new Bookmark(key.dueAtMillis(), key.number())));
    }
  }

  public static FoundMessage found(JobEntry job, JmsDecoder decoder) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(FoundMessage.JOB_ID, job.id());
    fields.put("dueAt", Instant.ofEpochMilli(job.dueAtMillis()));
    fields.put("scheduledAt", Instant.ofEpochMilli(job.startMillis()));
    if (!job.cron().isEmpty()) {
      fields.put("cron", job.cron());
    }
    if (job.repeat() != 0) {
      fields.put("periodMillis", job.periodMillis());
      fields.put("repeat", job.repeat());
    }
    Optional<JmsMessage> jms = decoder.decodeScheduled(job.payload());
    return new FoundMessage(
        new Bookmark(job.dueAtMillis(), job.number()),
        FoundMessage.idOf(jms),
        fields,
        RawBody.of(job.payload()),
        jms,
        Optional.empty(),
        Optional.of(job.subject()));
  }
}
