package io.levee.leveldb.housekeeping;

import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.CommitDurability;
import java.time.InstantSource;
import java.util.List;

/** Starts a batch for delayed jobs that are due, in a store without commits or receivers. */
public final class DueJobsChore implements Housekeeper.Chore {

  private final StoreGateway gateway;
  private final Visible visible;
  private final InstantSource clock;

  public DueJobsChore(StoreGateway gateway, Visible visible, InstantSource clock) {
    this.gateway = gateway;
    this.visible = visible;
    this.clock = clock;
  }

  @Override
  public void run(Stop stopping) {
    long now = clock.millis();
    for (DestinationView queue : visible.destinations()) {
      QueueSchedule schedule = queue.counters().schedule();
      boolean progress = true;
      while (progress && schedule.keys().isDueAt(now) && !stopping.isRequested()) {
        gateway.execute(List.of(), CommitDurability.BUFFERED);
        QueueSchedule before = schedule;
        schedule = visible.find(queue.id()).map(view -> view.counters().schedule()).orElse(before);
        progress = !schedule.equals(before);
      }
    }
  }
}
