package io.levee.leveldb.tools.repair.topic;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.repair.context.BranchSurvey;
import io.levee.leveldb.tools.repair.context.LossCount;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.LossLedger.Single;
import io.levee.leveldb.tools.repair.context.LossListing;
import io.levee.leveldb.tools.repair.context.LostAndFound;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.RepairReport.Entry;
import io.levee.store.RepairReport.Kind;
import io.levee.store.topic.TopicMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Rebuilds the log topics. Messages keep their positions, and lost ones leave gaps. */
public final class LogTopicRebuilder {

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final BranchSurvey branches;
  private final Map<String, PackLayout> byName = new HashMap<>();

  public LogTopicRebuilder(Rebuild rebuild, BranchSurvey branches) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.branches = branches;
  }

  public void run() {
    SortedSet<Integer> ids = new TreeSet<>(branches.logTopics());
    Stream.of(KeyFamily.TOPIC, KeyFamily.MESSAGE_PACK, KeyFamily.DELAYED, KeyFamily.SCHEDULE)
        .forEach(family -> ids.addAll(source.owners(family)));
    List<PackLayout> layouts = new ArrayList<>();
    for (int id : ids) {
      Optional<TopicRecord> record = source.find(Keys.topic(id), TopicRecord::fromBytes);
      // If the record of a dropped topic is uncertain, a new topic may have reused the id.
      if (record.filter(TopicRecord::removed).isEmpty() || source.isUncertain(Keys.topic(id))) {
        layouts.add(PackLayout.scan(id, record.filter(topic -> !topic.removed()), rebuild));
      }
    }
    // Of two records with one name, one was dropped and came back.
    layouts.stream()
        .filter(layout -> layout.declared)
        .sorted(
            Comparator.comparing(PackLayout::isCurrent)
                .thenComparingLong(layout -> layout.old.createdAtMillis()))
        .forEach(layout -> byName.put(layout.old.name(), layout));
    layouts.forEach(this::copy);
  }

  private void copy(PackLayout layout) {
    int id = layout.id;
    LossCount losses = layout.losses;
    boolean named = layout.declared && byName.get(layout.old.name()).id == id;
    String name = named ? layout.old.name() : name(layout);
    KeyRange delayed = KeyShapes.ownedBy(KeyFamily.DELAYED, id);
    if (named
        || losses.saved() > 0
        || branches.logTopics().contains(id)
        || !source.first(delayed, 1, DelayedRecord::fromBytes).isEmpty()) {
      write(layout, name);
    } else {
      losses.note("It has no messages left and was not recreated.");
    }
    new DelayedCopier(rebuild, id).copy(name);
    Entry outcome =
        layout.isCurrent()
            ? losses.against(layout.old.count(), Kind.LOG_TOPIC, name)
            : losses.withoutCount(layout.isComplete(), Kind.LOG_TOPIC, name);
    rebuild.report().add(outcome);
    if (LossListing.isNeeded(outcome)) {
      new LogTopicLosses(rebuild, layout).list(outcome);
    }
  }

  private void write(PackLayout layout, String name) {
    if (!layout.declared) {
      layout.losses.note("Its options are lost. It now keeps all messages.");
    } else if (!layout.isCurrent()) {
      layout.losses.note("Its options may be outdated, and recently removed messages may be back.");
    }
    TopicConsumers consumers = new TopicConsumers(rebuild, layout);
    TopicProducers producers = new TopicProducers(rebuild, layout);
    branches.forEachReadPosition(layout.id, layout::sawPosition);
    layout.finish();
    TopicRecord record = new PackCopier(rebuild, layout, producers).copy(name);
    TargetWriter target = rebuild.target();
    target.put(Keys.topic(layout.id), record::toBytes);
    target.mark(Keys.packFence(0));
    target.mark(Keys.packFence(layout.id));
    producers.write(target);
    consumers.write();
  }

  private String name(PackLayout layout) {
    List<TopicMessage> samples = new ArrayList<>();
    source.scanWhile(
        layout.packs(),
        MessagePack::fromBytes,
        (key, pack) -> {
          pack.read(pack.last(), stored -> samples.add(stored.message()));
          return samples.size() < LostAndFound.SAMPLES;
        });
    Optional<String> resolved =
        LostAndFound.mostFrequent(
                samples.stream().flatMap(message -> rebuild.names().logTopicOf(message).stream()))
            .filter(name -> !byName.containsKey(name));
    layout.losses.note(
        resolved.isPresent() ? "Its name was recovered from its messages." : "Its name is lost.");
    String name = resolved.orElseGet(() -> LostAndFound.name(layout.id, byName::containsKey));
    byName.put(name, layout);
    return name;
  }

  /** The named readers and consumer groups of one log topic. */
  private static final class TopicConsumers {

    private final Rebuild rebuild;
    private final SourceRecords source;
    private final PackLayout layout;
    private final int id;
    private final Map<String, PositionRecord> readers = new TreeMap<>();
    private final Map<String, GroupRecord> groups = new TreeMap<>();

    /** Reads them, and tells {@code layout} their positions. */
    TopicConsumers(Rebuild rebuild, PackLayout layout) {
      this.rebuild = rebuild;
      this.source = rebuild.source();
      this.layout = layout;
      this.id = layout.id;
      source.scan(
          KeyShapes.ownedBy(KeyFamily.READER, id),
          PositionRecord::fromBytes,
          (key, reader, stored) -> {
            readers.put(Keys.nameOf(key), reader);
            layout.sawPosition(key, reader.position());
          },
          key -> layout.losses.note("The position of reader %s is lost.", Keys.nameOf(key)));
      source.scan(
          KeyShapes.ownedBy(KeyFamily.GROUP, id),
          GroupRecord::fromBytes,
          (key, group, stored) -> {
            groups.put(Keys.nameOf(key), group);
            layout.sawPosition(key, group.position());
            rebuild.head().sawSubscription(group.id());
          },
          key ->
              layout.losses.note("Consumer group %s is lost. Create it again.", Keys.nameOf(key)));
      readers.values().removeIf(reader -> reader.position() > layout.last());
      groups.values().removeIf(group -> group.position() > layout.last());
      for (String name : List.copyOf(readers.keySet())) {
        if (groups.containsKey(name)) { // each replaces the other, so one of them came back
          boolean readerIsLive =
              !source.isUncertain(Keys.reader(id, name))
                  && source.isUncertain(Keys.group(id, name));
          (readerIsLive ? groups : readers).remove(name);
        }
      }
    }

    void write() {
      if (source.isUncertain(KeyShapes.ownedBy(KeyFamily.READER, id))
          || source.isUncertain(KeyShapes.ownedBy(KeyFamily.GROUP, id))) {
        layout.losses.note(
            "Readers and consumer groups may be lost or at an older position. Check their positions.");
      }
      readers.forEach(
          (name, reader) -> rebuild.target().put(Keys.reader(id, name), reader::toBytes));
      groups.forEach(this::write);
    }

    /** An in-flight message after an outdated position is delivered again anyway. */
    private void write(String name, GroupRecord group) {
      TargetWriter target = rebuild.target();
      target.put(Keys.group(id, name), group::toBytes);
      target.mark(Keys.inFlightFence());
      KeyRange keys =
          KeyRange.closed(
              Keys.inFlight(id, group.id(), 0), Keys.inFlight(id, group.id(), group.position()));
      source.scan(
          keys,
          InFlightRecord::fromBytes,
          (key, flight, stored) -> target.put(key, stored),
          key -> target.put(key, new InFlightRecord(rebuild.nowMillis(), 1)::toBytes));
      if (source.isUncertain(keys)) {
        layout.losses.note(
            "Consumer group %s may skip or repeat messages that were in flight, up to position %d."
                + " Move it back to be safe.",
            name, group.position());
      }
    }
  }

  /** Lists the lost messages of one log topic, with the identities that its index still has. */
  private static final class LogTopicLosses {

    private final Rebuild rebuild;
    private final SourceRecords source;
    private final LossLedger ledger;
    private final PackLayout layout;
    private final TopicRecord old;
    private final int id;

    /** The first position that no pack so far accounts for. */
    private long next;

    LogTopicLosses(Rebuild rebuild, PackLayout layout) {
      this.rebuild = rebuild;
      this.source = rebuild.source();
      this.ledger = rebuild.ledger();
      this.layout = layout;
      this.old = layout.old;
      this.id = layout.id;
      // An uncertain record may be that of a dropped topic with the same id.
      this.next = source.isUncertain(Keys.topic(id)) ? 1 : old.first();
    }

    /** Call it after the topic was copied. */
    void list(Entry outcome) {
      source.scan(layout.packs(), MessagePack::fromBytes, this::intact, this::damaged);
      gapThrough(layout.isCurrent() ? old.last() : Long.MAX_VALUE, layout.isCurrent());
      rebuild.target().flush();
      source.scan(
          KeyShapes.ownedBy(KeyFamily.TOPIC_IDENTITY, id),
          PositionRecord::fromBytes,
          this::identify);

      LossListing listing = new LossListing(rebuild, outcome, OptionalInt.empty());
      Optional<LossListing.Count> count =
          Optional.of(layout.losses.countAgainst(old.count())).filter(any -> layout.isCurrent());
      if (!listing.list(KeyShapes.ownedBy(KeyFamily.MESSAGE_PACK, id), count)) {
        listing.listUnlocated(OptionalLong.of(old.first()));
      }
    }

    private void intact(byte[] key, MessagePack pack, byte[] stored) {
      if (layout.accepts(key, pack) && pack.last() >= layout.first()) {
        gapThrough(Math.max(pack.first(), layout.first()) - 1, layout.isCurrent());
        next = Math.max(next, pack.last() + 1);
      }
    }

    private void damaged(byte[] key) {
      long last = Keys.lastOfPack(key);
      // An uncertain key may be that of an older pack, which overlaps the surviving ones.
      if (last >= next && !source.isUncertain(key)) {
        gapThrough(last - 1, true);
        ledger.add(key, layout.isCurrent(), LossLedger.DAMAGED, Optional.empty());
        next = last + 1;
      }
    }

    /**
     * No message survives from {@link #next} to {@code last}. Compaction explains that in the
     * sparse part of a topic, unless keys are lost there.
     *
     * @param hadMessages whether the positions after the sparse part are known to have been in use
     */
    private void gapThrough(long last, boolean hadMessages) {
      if (next > last) {
        return;
      }
      boolean keysLost = source.isUncertain(Keys.packs(id, next, last));
      long first = keysLost ? next : Math.max(next, old.compacted().sparseThrough() + 1);
      if (first <= last && (keysLost || hadMessages)) {
        ledger.addGap(Keys.pack(id, first), last);
      }
    }

    private void identify(byte[] key, PositionRecord record, byte[] stored) {
      long position = record.position();
      if (position == DelayedIdentityRecord.POSITION
          || position < old.first()
          || (layout.isCurrent() && position > old.last())
          || source.isUncertain(key) // it may be that of a dropped topic with the same id
          || rebuild.target().contains(key)
          || isSaved(position)) {
        return;
      }
      byte[] packKey = Keys.pack(id, position);
      String reason = ledger.find(packKey).map(Single::reason).orElse(LossLedger.MISSING);
      ledger.add(packKey, layout.isCurrent(), reason, Optional.of(Keys.nameOf(key)));
    }

    private boolean isSaved(long position) {
      return rebuild
          .target()
          .first(Keys.packs(id, position, Long.MAX_VALUE), MessagePack::fromBytes)
          .filter(pack -> pack.first() <= position)
          .isPresent();
    }
  }
}
