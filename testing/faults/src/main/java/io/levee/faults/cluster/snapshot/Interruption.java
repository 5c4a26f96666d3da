package io.levee.faults.cluster.snapshot;

import io.levee.system.ClusterFailure;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;

/** A fault while a follower receives a snapshot. All nodes are running again afterwards. */
enum Interruption {
  FOLLOWER_KILLED {
    @Override
    void inject(TestCluster cluster, TestBroker follower) throws IOException {
      follower.kill();
      requireUnfinished(follower);
      follower.launch();
    }
  },
  LEADER_KILLED {
    @Override
    void inject(TestCluster cluster, TestBroker follower) throws IOException, InterruptedException {
      TestBroker leader = cluster.awaitActive();
      // Paused first, because the follower deletes its partial copy as soon as the stream fails.
      leader.pause();
      requireUnfinished(follower);
      leader.kill();
      leader.launch();
    }
  },
  FOLLOWER_PAUSED {
    @Override
    void inject(TestCluster cluster, TestBroker follower) throws IOException, InterruptedException {
      follower.pause();
      requireUnfinished(follower);
      Thread.sleep(PAUSE.toMillis());
      follower.resume();
    }
  };

  /** Longer than the 30 s after which the sender gives up a stalled transfer. */
  private static final Duration PAUSE = Duration.ofSeconds(40);

  abstract void inject(TestCluster cluster, TestBroker follower)
      throws IOException, InterruptedException;

  private static void requireUnfinished(TestBroker follower) {
    if (!Files.exists(NodeFiles.incoming(follower))) {
      throw new ClusterFailure("Node " + follower + " had its snapshot before the interruption");
    }
  }
}
