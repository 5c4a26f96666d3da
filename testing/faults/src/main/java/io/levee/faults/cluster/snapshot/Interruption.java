package io.levee.faults.cluster.snapshot;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.BrokerProcess;
import io.levee.faults.cluster.CampaignFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;

/** A fault while a follower receives a snapshot. All nodes are running again afterwards. */
enum Interruption {
  FOLLOWER_KILLED {
    @Override
    void inject(BrokerCluster cluster, BrokerProcess follower) throws IOException {
      follower.kill();
      requireUnfinished(follower);
      follower.start();
    }
  },
  LEADER_KILLED {
    @Override
    void inject(BrokerCluster cluster, BrokerProcess follower)
        throws IOException, InterruptedException {
      BrokerProcess leader = cluster.awaitActive();
      // Paused first, because the follower deletes its partial copy as soon as the stream fails.
      leader.pause();
      requireUnfinished(follower);
      leader.kill();
      leader.start();
    }
  },
  FOLLOWER_PAUSED {
    @Override
    void inject(BrokerCluster cluster, BrokerProcess follower)
        throws IOException, InterruptedException {
      follower.pause();
      requireUnfinished(follower);
      Thread.sleep(PAUSE.toMillis());
      follower.resume();
    }
  };

  /** Longer than the 30 s after which the sender gives up a stalled transfer. */
  private static final Duration PAUSE = Duration.ofSeconds(40);

  abstract void inject(BrokerCluster cluster, BrokerProcess follower)
      throws IOException, InterruptedException;

  private static void requireUnfinished(BrokerProcess follower) {
    if (!Files.exists(NodeFiles.incoming(follower))) {
      throw new CampaignFailure("Node " + follower + " had its snapshot before the interruption");
    }
  }
}
