package io.levee.leveldb.tools.repair;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.MessageIds;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TimelineRecord;
import io.levee.leveldb.recovery.Recovery;
import io.levee.leveldb.tools.repair.context.BranchSurvey;
import io.levee.leveldb.tools.repair.context.HeadRebuilder;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.ReportBuilder;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.leveldb.tools.repair.topic.LogTopicRebuilder;
import io.levee.store.LostMessage;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.store.RepairReport.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the steps of a rebuild in order. */
public final class StoreRebuilder {

  private final NameResolver names;
  private final ProgressListener progress;
  private final long nowMillis;

  public StoreRebuilder(NameResolver names, ProgressListener progress, long nowMillis) {
    this.names = names;
    this.progress = progress;
    this.nowMillis = nowMillis;
  }

  /**
   * Writes a consistent store into the empty engine {@code to}. Its format record comes last, so an
   * unfinished one does not open.
   *
   * @param from never throws for damage; an unreadable value is empty or fails its seal
   * @param uncertain the key ranges in which puts or deletes may be lost
   * @param damage the findings about files, asked for after all reads
   * @param losses receives every lost message
   * @param earlierLists what the report says about the lists of earlier repairs
   * @throws io.levee.store.StoreException {@code NEWER_FORMAT}
   */
  public RepairReport rebuild(
      Engine from,
      List<KeyRange> uncertain,
      Supplier<List<String>> damage,
      Engine to,
      Consumer<LostMessage> losses,
      List<String> earlierLists) {
    SourceRecords source = new SourceRecords(from, uncertain);
    FormatRecord format = format(source);
    TargetWriter target = new TargetWriter(to);
    HeadRebuilder head = new HeadRebuilder(source);
    ReportBuilder report = new ReportBuilder(losses);
    LossLedger ledger = new LossLedger(source, target);
    MessageIds ids = new MessageIds(new SurvivingRecords(from), names, Long.MAX_VALUE);
    Rebuild rebuild =
        new Rebuild(source, target, head, names, report, ledger, ids, progress, nowMillis);

    Stream.of(Keys.entriesFence(), Keys.expiryFence()).forEach(target::mark);
    Keys.branchFences().forEach(target::mark);
    BranchSurvey branches = new BranchSurvey(source);
    new LogTopicRebuilder(rebuild, branches).run();
    new CollectionRebuilder(rebuild, branches).run();
    DestinationRebuilder destinations = new DestinationRebuilder(rebuild, branches);
    Map<Integer, DestinationState> kept = destinations.run();
    new BranchRebuilder(rebuild, kept).run(branches);
    noteUnlisted(source, report, destinations.mayMissJobs());
    if (report.showsDamage() || !uncertain.isEmpty()) {
      new JobMarkRebuilder(rebuild).run(kept.values());
    }
    ledger.clear();

    target.put(Keys.store(HeadRecord.NAME), head.toRecord()::toBytes);
    target.put(Keys.store(FormatRecord.NAME), format::toBytes);
    keepArchive(source, head, target);
    target.sync();
    return report.build(damage.get(), earlierLists);
  }

  /** The repaired state is no commit of the old timeline, but the store still has an archive. */
  private void keepArchive(SourceRecords source, HeadRebuilder head, TargetWriter target) {
    byte[] key = Keys.store(TimelineRecord.NAME);
    if (source
        .find(key, TimelineRecord::fromBytes)
        .filter(stamp -> stamp.commit().number() >= head.oldCommitNumber())
        .isPresent()) {
      target.put(
          key, TimelineRecord.newTimeline(head.toRecord().commitNumber(), nowMillis)::toBytes);
    }
  }

  private FormatRecord format(SourceRecords source) {
    Optional<FormatRecord> format =
        source.find(Keys.store(FormatRecord.NAME), FormatRecord::fromBytes);
    format.ifPresent(Recovery::requireKnown);
    return format.orElseGet(
        () -> new FormatRecord(FormatRecord.VERSION, UUID.randomUUID(), nowMillis));
  }

  /** What has lost all of its records cannot have an entry. */
  private static void noteUnlisted(
      SourceRecords source, ReportBuilder report, boolean mayMissJobs) {
    List<String> kinds = new ArrayList<>();
    if (areUncertain(source, KeyFamily.DESTINATION, KeyFamily.COUNTERS, KeyFamily.ENTRY)) {
      kinds.add("destination");
      report.lose(unnamed(Kind.DESTINATION));
    }
    if (mayMissJobs
        || areUncertain(
            source, KeyFamily.DESTINATION, KeyFamily.COUNTERS, KeyFamily.DELAYED_ENTRY)) {
      kinds.add("delayed job");
      report.lose(unnamed(Kind.DELAYED_JOB));
    }
    if (areUncertain(source, KeyFamily.TOPIC, KeyFamily.MESSAGE_PACK)
        || areUncertain(source, KeyFamily.TOPIC, KeyFamily.DELAYED, KeyFamily.SCHEDULE)) {
      kinds.add("log topic");
      report.lose(unnamed(Kind.LOG_TOPIC));
    }
    if (!kinds.isEmpty()) {
      report.markInexact();
    }
    if (areUncertain(source, KeyFamily.COLLECTION, KeyFamily.ITEM)) {
      kinds.add("collection");
      report.lose(unnamed(Kind.COLLECTION));
    }
    if (areUncertain(source, KeyFamily.BRANCH, KeyFamily.PREPARED)
        || areUncertain(source, KeyFamily.BRANCH, KeyFamily.HOLD)
        || areUncertain(source, KeyFamily.BRANCH, KeyFamily.PROMISE)) {
      kinds.add("XA branch");
      report.lose(unnamed(Kind.BRANCH));
    }
    if (!kinds.isEmpty()) {
      report.note(
          "Any %s that lost all of its records is missing from this report."
              .formatted(String.join(" or ", kinds)));
    }
    long unknown = source.countUnknown();
    if (unknown > 0) {
      report.note(unknown + " records of unknown key families were not copied.");
    }
  }

  private static LostMessage unnamed(Kind kind) {
    return new LostMessage(
        kind,
        Optional.empty(),
        OptionalInt.empty(),
        kind == Kind.COLLECTION ? OptionalLong.empty() : OptionalLong.of(0),
        OptionalLong.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        "one that lost all of its records would leave no trace");
  }

  private static boolean areUncertain(SourceRecords source, KeyFamily... families) {
    return Stream.of(families).map(Keys::family).allMatch(source::isUncertain);
  }
}
