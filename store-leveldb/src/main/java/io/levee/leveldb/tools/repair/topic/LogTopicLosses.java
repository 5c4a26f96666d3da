package io.levee.leveldb.tools.repair.topic;

import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.LossLedger.Single;
import io.levee.leveldb.tools.repair.context.LossListing;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.RepairReport.Entry;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Lists the lost messages of one log topic, with the identities that its index still has. */
final class LogTopicLosses {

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
        KeyShapes.ownedBy(KeyFamily.TOPIC_IDENTITY, id), PositionRecord::fromBytes, this::identify);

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
   * No message survives from {@link #next} to {@code last}. Compaction explains that in the sparse
   * part of a topic, unless keys are lost there.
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
