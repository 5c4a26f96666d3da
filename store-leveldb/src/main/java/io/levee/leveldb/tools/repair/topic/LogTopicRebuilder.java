package io.levee.leveldb.tools.repair.topic;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.repair.context.BranchSurvey;
import io.levee.leveldb.tools.repair.context.LossCount;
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
import java.util.SortedSet;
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
}
