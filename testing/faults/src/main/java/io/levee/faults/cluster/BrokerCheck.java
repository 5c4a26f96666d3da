package io.levee.faults.cluster;

import io.levee.faults.harness.Check;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.SubscriptionInfo;
import java.io.IOException;
import java.nio.file.Path;

/** The checks of brokers whose workloads have finished. */
public enum BrokerCheck implements Check<Brokers> {
  REPLICAS_EQUAL {
    @Override
    public void atEnd(Run run, Brokers brokers) throws InterruptedException {
      brokers.verify();
    }
  },

  /**
   * Kills the brokers and reads a store. A broker silently skips the second copy of a topic's
   * message, so no client would see it.
   */
  NOTHING_LEFT {
    @Override
    public void atEnd(Run run, Brokers brokers) throws IOException {
      brokers.cluster().kill();
      Path directory = brokers.cluster().nodes().get(0).directory().resolve("store");
      try (MessageStore store = LevelDbMessageStore.openReadOnly(directory, StoreOptions.DEFAULT)) {
        for (DestinationInfo info : store.destinations()) {
          long left =
              info.destination().kind() == Destination.Kind.TOPIC
                  ? store.subscriptions().list(info.destination()).stream()
                      .mapToLong(SubscriptionInfo::pendingCount)
                      .sum()
                  : info.messageCount();
          Finding.DOUBLED.unless(
              left == 0,
              "%s still has %d messages after the consumers got all that was sent"
                  .formatted(info.destination(), left));
        }
      }
    }
  }
}
