package io.levee.cli.edit;

import io.levee.activemq.schema.PriorityBand;
import io.levee.engine.Engine;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.DestinationInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the lane of a moved JMS message. The broker does so by the target's {@code
 * prioritizedMessages}, which is in its configuration and not in the store. A queue that has ever
 * used the high or the low lane had that setting.
 */
final class LanePolicy {

  private final Map<Integer, Boolean> prioritizedById = new HashMap<>();
  private final Optional<Boolean> configured;

  private LanePolicy(Optional<Boolean> configured) {
    this.configured = configured;
  }

  /** {@code configured} is the setting, if the operator has named it. */
  static LanePolicy read(Engine engine, Optional<Boolean> configured) {
    LanePolicy policy = new LanePolicy(configured);
    engine.scan(
        Keys.family(KeyFamily.COUNTERS),
        (key, value) -> {
          CountersRecord counters = CountersRecord.fromBytes(key, value);
          if (counters.lanes().size() == PriorityBand.SERVED.length
              && counters.lastSequence() > 0) {
            policy.prioritizedById.put(
                Keys.idOf(key),
                wasUsed(counters, PriorityBand.HIGH) || wasUsed(counters, PriorityBand.LOW));
          }
          return true;
        });
    return policy;
  }

  private static boolean wasUsed(CountersRecord counters, PriorityBand band) {
    return counters.lanes().get(band.lane()).tail() > 0;
  }

  /** In a queue that never had a message, a message keeps its lane. */
  int lane(Optional<DestinationInfo> target, int priority, int currentLane) {
    boolean prioritized =
        configured
            .or(() -> target.map(info -> prioritizedById.get(info.id())))
            .orElse(currentLane != PriorityBand.DEFAULT.lane());
    return (prioritized ? PriorityBand.of(priority) : PriorityBand.DEFAULT).lane();
  }
}
