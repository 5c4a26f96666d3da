package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.leveldb.visible.Visible.SubscriptionView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * After a subscription is removed, deletes the messages that all remaining subscriptions have
 * acknowledged. It only proposes candidates: the planner checks them again, because a new
 * subscription may need them by then.
 */
public final class SweepChore implements Housekeeper.Chore {

  private static final int BATCH_MESSAGES = 1_000;

  private final StoreGateway gateway;
  private final Engine engine;
  private final Visible visible;

  public SweepChore(StoreGateway gateway, Engine engine, Visible visible) {
    this.gateway = gateway;
    this.engine = engine;
    this.visible = visible;
  }

  @Override
  public void run(Stop stopping) {
    FirstFailure.forEach(visible.destinations(), topic -> sweep(topic.id(), stopping));
  }

  private void sweep(int topicId, Stop stopping) {
    Optional<DestinationView> due = due(topicId);
    while (due.isPresent() && !stopping.isRequested()) {
      sweep(due.get());
      due = due(topicId);
    }
  }

  private Optional<DestinationView> due(int topicId) {
    return visible.find(topicId).filter(view -> view.counters().sweepFrom() != 0);
  }

  /** Sweeps one batch. */
  private void sweep(DestinationView topic) {
    CountersRecord.Lane lane = topic.counters().lanes().get(0);
    Collection<SubscriptionView> subscriptions = visible.subscriptions(topic.id());
    long settledByAll =
        subscriptions.stream()
            .mapToLong(each -> each.image().settledThrough())
            .min()
            .orElse(Long.MAX_VALUE);
    List<Long> candidates = new ArrayList<>();
    int[] looked = {0};
    long[] last = {lane.tail()};
    long first = Math.max(topic.counters().sweepFrom(), lane.low());
    if (first <= lane.tail()) {
      try {
        engine.scan(
            Keys.entries(topic.id(), 0, first, lane.tail()),
            (key, value) -> {
              long sequence = Keys.sequenceOf(key);
              if (sequence <= settledByAll
                  || subscriptions.stream().allMatch(each -> each.image().isSettled(sequence))) {
                candidates.add(sequence);
              }
              boolean full = ++looked[0] == BATCH_MESSAGES;
              last[0] = full ? sequence : lane.tail();
              return !full && sequence < lane.tail();
            });
      } catch (EngineException e) { // an unreadable message stays, and the next batch follows it
        last[0] = Keys.sequenceOf(e.key().orElseThrow(() -> e));
      }
    }
    long next = last[0] < lane.tail() ? last[0] + 1 : 0;
    gateway.tidy(new Intent.Sweep(topic.id(), candidates, next, topic.sweepGeneration()));
  }
}
