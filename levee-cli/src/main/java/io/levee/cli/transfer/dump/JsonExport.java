package io.levee.cli.transfer.dump;

import io.levee.activemq.admin.OfflineJobs;
import io.levee.cli.message.JmsDecoder;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.JobSource;
import io.levee.cli.message.RawBody;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.JmsFields;
import io.levee.cli.transfer.format.JmsNames;
import io.levee.cli.transfer.format.JsonLinesWriter;
import io.levee.cli.transfer.format.JsonObject;
import io.levee.cli.transfer.format.RecordType;
import io.levee.cli.transfer.format.StorePlacement;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.format.Totals.Unit;
import io.levee.cli.transfer.scan.ExportSource;
import io.levee.store.CollectionInfo;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import io.levee.store.ProgressListener;
import io.levee.store.topic.TopicInfo;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Writes the records of an export, in an order that an import can apply as it reads. */
public final class JsonExport {

  private static final int PAGE = 1_000;

  private final ExportSource source;
  private final ExportFilter filter;
  private final JsonLinesWriter out;
  private final Totals totals;
  private final ProgressListener progress;
  private long read;

  public JsonExport(
      ExportSource source,
      ExportFilter filter,
      JsonLinesWriter out,
      Totals totals,
      ProgressListener progress) {
    this.source = source;
    this.filter = filter;
    this.out = out;
    this.totals = totals;
    this.progress = progress;
  }

  /** Writes everything from the header to the end record. */
  public void run(StorePlacement layout) throws IOException {
    out.write(
        JsonObject.of(RecordType.HEADER)
            .put("format", RecordType.FORMAT)
            .put("version", RecordType.VERSION)
            .put("exportedAt", source.exportedAt().toString())
            .put("layout", layout)
            .flag("partial", filter.isPartial()));
    // Items are no messages, so no filter chooses them.
    List<CollectionInfo> collections = filter.isPartial() ? List.of() : source.collections();
    long expected =
        source.destinations().stream()
                .mapToLong(info -> info.messageCount() + info.delayedCount())
                .sum()
            + source.logTopics().stream().mapToLong(TopicInfo::count).sum()
            + collections.stream().mapToLong(CollectionInfo::count).sum();
    Runnable step = () -> progress.progress("Exporting", ++read, expected);
    new DestinationExport(source, filter, out, totals, step).run();
    JmsDecoder decoder = JmsDecoder.strict();
    source.forEachJob(
        job ->
            filter.takes(JobSource.SCHEME + job.scheduler(), () -> JobSource.found(job, decoder)),
        this::job);
    new LogTopicExport(source, filter, out, totals, step).run();
    for (CollectionInfo collection : collections) {
      collection(collection.name(), step);
    }
    out.write(JsonObject.of(RecordType.END).put("records", out.records() - 1));
    out.flush();
  }

  private void job(String scheduler, OfflineJobs.Job job, Optional<JmsMessage> message)
      throws IOException {
    String destination =
        message.map(jms -> JmsNames.of(jms.headers().getDestination())).orElse(null);
    JsonObject record =
        JsonObject.of(RecordType.JOB)
            .put("destination", destination)
            .put("scheduler", scheduler)
            .put("jobId", job.id())
            .put("dueAt", job.dueAtMillis())
            .put("cron", job.cron().isEmpty() ? null : job.cron())
            .put("scheduledAt", job.startMillis())
            .number("delay", job.delayMillis())
            .number("period", job.periodMillis())
            .number("repeat", job.repeat())
            .number("fired", job.fired());
    int version = JmsDecoder.scheduledVersion(job.payload());
    if (message.isPresent() && version != JmsCodec.DEFAULT_JOB_VERSION) {
      record.number("openWireVersion", version);
    }
    out.write(
        message.isPresent()
            ? JmsFields.write(record, message.get(), destination)
            : record.flag("opaque", true).body(RawBody.of(job.payload())));
    totals.add(Unit.JOBS);
  }

  private void collection(String name, Runnable step) throws IOException {
    Address address = new Address(Address.Kind.COLLECTION, name);
    out.write(JsonObject.of(RecordType.COLLECTION, address));
    ItemRequest request = ItemRequest.first(PAGE);
    Page<Item> page;
    do {
      page = source.store().collections().browse(name, request);
      for (Item item : page.items()) {
        out.write(
            JsonObject.of(RecordType.ITEM, address)
                .put("key", item.key())
                .body(RawBody.of(item.value())));
        request = request.after(item.key());
        totals.add(Unit.ITEMS);
        step.run();
      }
    } while (page.more());
  }
}
