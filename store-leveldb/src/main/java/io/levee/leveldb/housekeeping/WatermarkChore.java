package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.CountersRecord.Lane;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Raises a lane's low watermark to its first live message if the lane changes but the watermark
 * does not. That happens at a gap that the writer does not know: one from before the store was
 * opened, or one that it had no room to track. Otherwise every read would scan the tombstones after
 * the watermark.
 */
public final class WatermarkChore implements Housekeeper.Chore {

  private record LaneOf(int destinationId, int lane) {}

  private final StoreGateway gateway;
  private final Engine engine;
  private final Visible visible;
  private Map<LaneOf, Lane> before = new HashMap<>();

  public WatermarkChore(StoreGateway gateway, Engine engine, Visible visible) {
    this.gateway = gateway;
    this.engine = engine;
    this.visible = visible;
  }

  @Override
  public void run(Stop stopping) {
    Map<LaneOf, Lane> now = new HashMap<>();
    for (DestinationView view : visible.destinations()) {
      List<Lane> lanes = view.counters().lanes();
      for (int number = 0; number < lanes.size() && !stopping.isRequested(); number++) {
        LaneOf place = new LaneOf(view.id(), number);
        Lane lane = lanes.get(number);
        if (lane.count() > 0) {
          now.put(place, lane);
        }
        if (isStuck(lane, before.get(place))) {
          raise(place, lane);
        }
      }
    }
    before = now;
  }

  private static boolean isStuck(Lane lane, Lane earlier) {
    return earlier != null
        && lane.count() > 0
        && lane.low() == earlier.low()
        && !lane.equals(earlier);
  }

  private void raise(LaneOf place, Lane lane) {
    long[] first = {lane.low()};
    try {
      engine.scan(
          Keys.entries(place.destinationId(), place.lane(), lane.low(), lane.tail()),
          (key, value) -> {
            first[0] = Keys.sequenceOf(key);
            return false;
          });
    } catch (EngineException e) { // an unreadable message is live too, and its readers report it
      first[0] = Keys.sequenceOf(e.key().orElseThrow(() -> e));
    }
    if (first[0] > lane.low()) {
      gateway.tidy(new Intent.RaiseLow(place.destinationId(), place.lane(), first[0]));
    }
  }
}
