package io.levee.cli.transfer.load;

import io.levee.activemq.admin.OfflineJobs;
import io.levee.activemq.admin.OfflineStore;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.JmsNames;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.format.Value;
import io.levee.store.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQMessage;

/** Stores scheduled jobs. */
final class JobLoader {

  /** The only scheduler that the broker uses. */
  private static final String BROKER_SCHEDULER = "JMS";

  /** A scheduler, and its mark from before the import. */
  private record Scheduler(OfflineJobs jobs, long mark) {}

  private final LoadContext context;
  private final OfflineStore offline;
  private final IdConflicts conflicts;
  private final Map<String, Scheduler> schedulers = new HashMap<>();

  JobLoader(LoadContext context, OfflineStore offline, IdConflicts conflicts) {
    this.conflicts = conflicts;
    this.context = context;
    this.offline = offline;
  }

  void load(Fields in) throws IOException {
    String cron = Objects.requireNonNullElse(in.text("cron"), "");
    int repeat = in.integer("repeat", Integer.MIN_VALUE, Integer.MAX_VALUE);
    String id;
    Bytes payload;
    if (in.flag("opaque")) {
      id = in.required("jobId").text();
      payload = LoadContext.value(in.body());
    } else {
      JmsMessage message = context.jms().read(in, JmsNames.destination(in.required("destination")));
      message.content().ifPresent(LoadContext::requireValue);
      markRepeating(message.headers(), cron, repeat);
      id =
          Objects.requireNonNullElse(
              in.text("jobId"), message.headers().getMessageId().toProducerKey());
      int version =
          in.has("openWireVersion")
              ? in.integer("openWireVersion", 1, JmsCodec.DEFAULT_JOB_VERSION)
              : JmsCodec.DEFAULT_JOB_VERSION;
      payload = context.codec().jobPayload(message.aligned(), version);
    }
    OfflineJobs.Job job =
        new OfflineJobs.Job(
            id,
            in.optional("dueAt")
                .map(value -> Math.max(0, Math.min(value.dueTime(), Long.MAX_VALUE - 1)))
                .orElse(-1L),
            cron,
            in.optional("scheduledAt").map(Value::time).orElseGet(System::currentTimeMillis),
            duration(in, "delay"),
            duration(in, "period"),
            repeat,
            in.integer("fired", 0, Integer.MAX_VALUE),
            payload);
    Scheduler scheduler =
        scheduler(Objects.requireNonNullElse(in.text("scheduler"), BROKER_SCHEDULER));
    if (conflicts.isDuplicate(job, scheduler.jobs(), scheduler.mark())) {
      context.totals().add(Totals.Unit.DUPLICATES);
    } else {
      scheduler.jobs().add(job);
      context.totals().add(Totals.Unit.JOBS);
    }
  }

  private static long duration(Fields in, String name) {
    return in.optional(name).map(value -> value.integer(Long.MIN_VALUE, Long.MAX_VALUE)).orElse(0L);
  }

  /**
   * Without these properties the broker sends each repeat with one id, and drops it as a duplicate.
   */
  private static void markRepeating(ActiveMQMessage message, String cron, int repeat)
      throws IOException {
    if (repeat != 0 && message.getProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT) == null) {
      message.setProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, repeat);
    }
    if (!cron.isEmpty() && message.getProperty(ScheduledMessage.AMQ_SCHEDULED_CRON) == null) {
      message.setProperty(ScheduledMessage.AMQ_SCHEDULED_CRON, cron);
    }
  }

  private Scheduler scheduler(String name) throws IOException {
    Scheduler scheduler = schedulers.get(name);
    if (scheduler == null) {
      OfflineJobs jobs = offline.openJobs(name);
      scheduler = new Scheduler(jobs, jobs.mark());
      context.undo().beforeScheduling(name, scheduler.mark());
      schedulers.put(name, scheduler);
    }
    return scheduler;
  }
}
