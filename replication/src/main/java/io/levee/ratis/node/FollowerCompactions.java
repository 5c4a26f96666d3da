package io.levee.ratis.node;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the leader's compactions in the background, so that a follower frees the same disk space
 * and does not take over with an index full of tombstones.
 */
final class FollowerCompactions {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  /** A compaction is only a hint, so a follower that falls behind drops some. */
  private static final int MAX_WAITING = 256;

  private final Engine engine;
  private final Executor threads;
  private final Set<KeyRange> waiting = new LinkedHashSet<>();
  private boolean running;
  private boolean stopped;

  FollowerCompactions(Engine engine, Executor threads) {
    this.engine = engine;
    this.threads = threads;
  }

  synchronized void add(KeyRange range) {
    if (!stopped && waiting.size() < MAX_WAITING && waiting.add(range) && !running) {
      running = true;
      threads.execute(this::run);
    }
  }

  private void run() {
    for (KeyRange range = next(); range != null; range = next()) {
      try {
        engine.compact(range);
      } catch (EngineException e) {
        if (e.code() != EngineException.Code.CLOSED) {
          log.warn("Could not compact the store: {}", e.getMessage());
        }
      }
    }
  }

  private synchronized KeyRange next() {
    running = !stopped && !waiting.isEmpty();
    if (!running) {
      return null;
    }
    KeyRange range = waiting.iterator().next();
    waiting.remove(range);
    return range;
  }

  synchronized void stop() {
    stopped = true;
  }
}
