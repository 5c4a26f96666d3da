package io.levee.leveldb.tools.repair.topic;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The named readers and consumer groups of one log topic. */
final class TopicConsumers {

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
        key -> layout.losses.note("Consumer group %s is lost. Create it again.", Keys.nameOf(key)));
    readers.values().removeIf(reader -> reader.position() > layout.last());
    groups.values().removeIf(group -> group.position() > layout.last());
    for (String name : List.copyOf(readers.keySet())) {
      if (groups.containsKey(name)) { // each replaces the other, so one of them came back
        boolean readerIsLive =
            !source.isUncertain(Keys.reader(id, name)) && source.isUncertain(Keys.group(id, name));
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
    readers.forEach((name, reader) -> rebuild.target().put(Keys.reader(id, name), reader::toBytes));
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
