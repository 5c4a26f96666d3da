package io.levee.leveldb.topic.housekeeping;

import io.levee.engine.Engine;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.Removal;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.housekeeping.Housekeeper;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.topic.RetainedMessageCounter;
import io.levee.leveldb.visible.VisibleTopics;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.topic.TopicMessage;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Compacts log topics by key: removes superseded messages and expired tombstones. Each step commits
 * about a thousand messages. The cost depends on what was appended since the last run.
 */
public final class TopicCompactionChore implements Housekeeper.Chore {

  private static final int INDEXED_MESSAGES = 2_000;

  /** The time limit of one run, so that the other chores are not delayed. */
  private static final long MAX_WORK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final StoreGateway gateway;
  private final Engine engine;
  private final VisibleTopics topics;
  private final InstantSource clock;
  private int lastServed;

  public TopicCompactionChore(
      StoreGateway gateway, Engine engine, VisibleTopics topics, InstantSource clock) {
    this.gateway = gateway;
    this.engine = engine;
    this.topics = topics;
    this.clock = clock;
  }

  /** Serves the topics round-robin. The next run continues after the last topic served. */
  @Override
  public void run(Stop stopping) {
    FirstFailure failure = new FirstFailure();
    Deque<Integer> waiting = inTurn();
    long begin = System.nanoTime();
    while (!waiting.isEmpty()
        && !stopping.isRequested()
        && System.nanoTime() - begin < MAX_WORK_NANOS) {
      int id = waiting.remove();
      lastServed = id;
      failure.keep(() -> {
        if (topics.find(id).filter(this::doStep).isPresent()) {
          waiting.add(id);
        }
      });
    }
    failure.rethrow();
  }

  private Deque<Integer> inTurn() {
    Deque<Integer> behind = new ArrayDeque<>();
    Deque<Integer> before = new ArrayDeque<>();
    topics.all().stream()
        .filter(view -> view.record().options().compaction().isPresent())
        .map(View::id)
        .sorted()
        .forEach(id -> (id > lastServed ? behind : before).add(id));
    behind.addAll(before);
    return behind;
  }

  /** Runs one step under the lock that excludes other removals. Returns whether there was work. */
  private boolean doStep(View seen) {
    if (seen.record().options().compaction().isEmpty()) {
      return false;
    }
    seen.removing().lock();
    try {
      List<Intent> step = topics.find(seen.id()).map(this::nextStep).orElse(List.of());
      if (!step.isEmpty()) {
        gateway.execute(step, CommitDurability.BUFFERED); // repeated if a power cut loses it
      }
      return !step.isEmpty();
    } finally {
      seen.removing().unlock();
    }
  }

  private List<Intent> nextStep(View view) {
    if (view.record().removed() || view.record().options().compaction().isEmpty()) {
      return List.of();
    }
    Optional<Intent> next =
        nextIndexed(view).or(() -> new CompactionPass(engine, view, clock.millis()).next());
    return next.isPresent() ? List.of(next.get()) : removeDue(view);
  }

  /** Indexes the keys of messages from before compaction was enabled, newest batch first. */
  private Optional<Intent> nextIndexed(View view) {
    TopicRecord topic = view.record();
    long least = Math.max(topic.first(), topic.compacted().through() + 1);
    long until = topic.indexedFrom();
    if (until <= least) {
      return Optional.empty();
    }
    long from = Math.max(least, until - INDEXED_MESSAGES);
    List<Bytes> keys = new ArrayList<>();
    engine.scan(
        Keys.packs(view.id(), from, topic.last()),
        (key, value) -> {
          if (!Seal.isIntact(key, value)) {
            return Keys.lastOfPack(key) + 1 < until;
          }
          MessagePack pack = MessagePack.fromBytes(key, value);
          pack.read(
              from,
              message -> {
                boolean before = message.position() < until;
                if (before) {
                  addKey(view.id(), message.position(), message.message(), keys);
                }
                return before;
              });
          return pack.last() + 1 < until;
        });
    return Optional.of(new Intent.IndexKeys(view.id(), from, until, keys));
  }

  private static void addKey(int id, long position, TopicMessage message, List<Bytes> keys) {
    message.key().ifPresent(key -> keys.add(Bytes.wrap(Keys.topicKey(id, key, position))));
  }

  private List<Intent> removeDue(View view) {
    long now = clock.millis();
    List<Removal> due = DueRemovals.find(engine, view.id(), now);
    if (due.isEmpty()) {
      return List.of();
    }
    TopicRecord topic = view.record();
    CompactionRemovals gone = new CompactionRemovals(view.id(), topic, now);
    for (Removal removal : due) {
      if (removal.deduplicationKey().isEmpty() && removal.position() >= topic.first()) {
        CompactionPass.readAlone(engine, view.id(), removal.position())
            .ifPresent(tombstone -> gone.remove(tombstone, tombstone.position()));
      }
    }
    long oldest = new RetainedMessageCounter(engine, view).next(topic.oldest(), gone::has);
    return List.of(
        new Intent.CompactTopic(
            view.id(),
            topic.compacted().through(),
            oldest,
            gone.sizes(),
            gone.packs(),
            Map.of(),
            gone.later()),
        new Intent.EndRemovals(view.id(), due));
  }
}
