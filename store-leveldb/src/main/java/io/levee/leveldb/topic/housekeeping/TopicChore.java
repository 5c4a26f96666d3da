package io.levee.leveldb.topic.housekeeping;

import io.levee.engine.Engine;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.ErasedPack;
import io.levee.leveldb.change.Intent.Removal;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.housekeeping.Housekeeper;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.Beginning;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.RepetitionRecord;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.topic.StoredTopics;
import io.levee.leveldb.topic.TopicPages;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.Bytes;
import io.levee.store.topic.TopicMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the retention of log topics, and erases the removed messages in bounded batches. After a
 * crash it continues from the last batch.
 */
public final class TopicChore implements Housekeeper.Chore {

  private static final int BATCH_PACKS = 500;

  /** What an identity or a deduplication key adds to a batch, because the writer looks up each. */
  private static final int NAME_WEIGHT = 256;

  private static final int BATCH_WEIGHT = 512 << 10;

  private final StoreGateway gateway;
  private final Engine engine;
  private final StoredTopics topics;
  private final TopicPages pages;
  private int done; // topics served in this round; an interrupted round continues after them

  public TopicChore(StoreGateway gateway, Engine engine, StoredTopics topics) {
    this.gateway = gateway;
    this.engine = engine;
    this.topics = topics;
    this.pages = topics.pages();
  }

  @Override
  public void run(Stop stopping) {
    FirstFailure failure = new FirstFailure();
    List<View> all = new ArrayList<>(topics.visible().stored());
    Collections.rotate(all, -done);
    for (int i = 0; i < all.size() && !stopping.isRequested(); i++) {
      View view = all.get(i);
      failure.keep(() -> appendDue(view, stopping));
      failure.keep(() -> retire(view));
      failure.keep(() -> erase(view, stopping));
      done = i + 1 == all.size() ? 0 : done + 1;
    }
    failure.rethrow();
  }

  /**
   * Appends due delayed messages, so that the counts are current even if the topic has no reader.
   */
  private void appendDue(View view, Stop stopping) {
    boolean more = true;
    while (more && !stopping.isRequested()) {
      more = topics.appendDue(view);
    }
  }

  /**
   * Applies time retention, and the size limits that a commit could not apply because of damage.
   */
  private void retire(View seen) {
    TopicRecord topic = seen.record();
    if (topic.removed() || (topic.options().retainMillis() == 0 && !topic.exceedsLimits())) {
      return;
    }
    seen.removing().lock();
    try {
      View view = topics.visible().find(seen.id()).orElse(seen);
      long first = pages.firstToKeep(view);
      if (first > view.record().first()) {
        trim(view, pages.beginningAt(view, first));
      } else {
        pages
            .beginningWithin(view, view.record().options())
            .ifPresent(beginning -> trim(view, beginning));
      }
    } finally {
      seen.removing().unlock();
    }
  }

  private void trim(View view, Beginning beginning) {
    gateway.tidy(new Intent.Trim(view.id(), beginning, removed -> {}));
  }

  private void erase(View view, Stop stopping) {
    TopicRecord topic = view.record();
    if (topic.removed() && topic.isCompacted()) {
      forgetRemovals(view.id());
    }
    boolean due = topic.eraseFrom() < topic.first() || topic.removed();
    long from = topic.eraseFrom();
    if (topic.removed()) {
      eraseDelayed(view.id(), stopping);
    }
    while (due && !stopping.isRequested()) {
      EraseBatch found = new EraseBatch(view);
      found.search(engine, from);
      from = found.exhausted ? topic.first() : found.lastOr(from - 1) + 1;
      if (found.exhausted || !found.packs.isEmpty()) {
        erase(view, new Intent.ErasePacks(view.id(), found.packs, from, topic.removed()));
      }
      due = !found.exhausted && !found.waits;
    }
  }

  /** Takes the lock so that a concurrent count of messages does not miss the erased ones. */
  private void erase(View view, Intent.ErasePacks packs) {
    view.removing().lock();
    try {
      gateway.tidy(packs);
    } finally {
      view.removing().unlock();
    }
  }

  /** Must precede the erasing of a dropped topic's packs, whose last batch deletes the topic. */
  private void eraseDelayed(int topicId, Stop stopping) {
    Due from = Due.FIRST;
    while (!from.equals(Due.NEVER) && !stopping.isRequested()) {
      Map<Due, Optional<String>> found = new HashMap<>();
      Due[] last = {Due.NEVER};
      boolean exhausted =
          engine.scan(
              Keys.delayedFrom(topicId, from),
              (key, value) -> {
                last[0] = Keys.dueOf(key);
                found.put(last[0], identity(key, value));
                return found.size() < BATCH_PACKS;
              });
      if (!found.isEmpty()) {
        gateway.tidy(new Intent.EraseDelayed(topicId, found));
      }
      from = exhausted ? Due.NEVER : last[0].next();
    }
  }

  private static Optional<String> identity(byte[] key, byte[] value) {
    return Seal.isIntact(key, value)
        ? DelayedRecord.fromBytes(key, value).message().identity()
        : Optional.empty();
  }

  /** Deletes a dropped topic's scheduled removals, because a new topic may reuse its id. */
  private void forgetRemovals(int id) {
    List<Removal> left = DueRemovals.find(engine, id, Long.MAX_VALUE);
    while (!left.isEmpty()) {
      gateway.tidy(new Intent.EndRemovals(id, left));
      left = DueRemovals.find(engine, id, Long.MAX_VALUE);
    }
  }

  /** A batch of packs before the topic's first position. */
  private final class EraseBatch {
    private final View view;
    private final List<ErasedPack> packs = new ArrayList<>();
    private int weight;
    private boolean exhausted;
    private boolean waits;

    EraseBatch(View view) {
      this.view = view;
    }

    /** A pack that still has a retained message stays. */
    void search(Engine searched, long from) {
      long last = view.record().first() - 1;
      exhausted = from > last || searched.scan(Keys.packs(view.id(), from, last), this::take);
    }

    /** A damaged pack's index entries are unknown, so they stay. The store check reports them. */
    private boolean take(byte[] key, byte[] value) {
      Map<String, Long> identities = new HashMap<>();
      Map<Bytes, Long> repetitions = new HashMap<>();
      List<Bytes> keys = new ArrayList<>();
      if (Seal.isIntact(key, value)) {
        MessagePack pack = MessagePack.fromBytes(key, value);
        pack.read(
            pack.first(),
            stored -> {
              TopicMessage message = stored.message();
              message.identity().ifPresent(n -> identities.put(n, stored.position()));
              message.deduplicationKey().ifPresent(k -> repetitions.put(k, stored.position()));
              message.key().ifPresent(k -> addKey(k, stored.position(), keys));
              return true;
            });
        waits = repetitions.entrySet().stream().anyMatch(this::stillDeduplicates);
        if (waits) {
          return false;
        }
      }
      packs.add(new ErasedPack(Keys.lastOfPack(key), identities, repetitions, keys));
      identities.keySet().forEach(name -> weight += NAME_WEIGHT + name.length());
      repetitions.keySet().forEach(repeats -> weight += NAME_WEIGHT + repeats.size());
      return packs.size() < BATCH_PACKS && weight < BATCH_WEIGHT;
    }

    private void addKey(Bytes key, long position, List<Bytes> keys) {
      if (view.record().isCompacted()) {
        keys.add(Bytes.wrap(Keys.topicKey(view.id(), key, position)));
      }
    }

    /**
     * Whether the message's deduplication key is still within its window. The key is erased with
     * the pack, so the pack must stay until then.
     */
    private boolean stillDeduplicates(Map.Entry<Bytes, Long> repeats) {
      long window = view.record().options().deduplicateMillis();
      if (view.record().removed() || window == 0) {
        return false;
      }
      byte[] key = Keys.repetition(view.id(), repeats.getKey());
      return engine
          .get(key)
          .map(stored -> RepetitionRecord.fromBytes(key, stored))
          .filter(first -> first.position() == repeats.getValue())
          .filter(first -> first.isWithin(window, pages.nowMillis()))
          .isPresent();
    }

    long lastOr(long none) {
      return packs.isEmpty() ? none : packs.getLast().last();
    }
  }
}
