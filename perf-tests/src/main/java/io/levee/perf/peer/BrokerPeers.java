package io.levee.perf.peer;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.perf.peer.BrokerPeer.Endpoint;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.memory.MemoryPersistenceAdapter;

/** The brokers that can be measured: ActiveMQ Classic with each store, and Artemis. */
public enum BrokerPeers {
  /** With Levee. */
  LEVEE,
  /** With Levee, which writes an archive into {@link #archiveIn}. */
  LEVEE_ARCHIVE,
  /** With KahaDB's defaults. */
  KAHADB,
  /** With KahaDB, without concurrent store and dispatch. */
  KAHADB_SERIAL,
  /** With the memory store: the broker's own limit. */
  MEMORY,
  /** With the memory store and one synced append per commit: the limit of broker and disk. */
  BARE_JOURNAL,
  /** ActiveMQ Artemis. */
  ARTEMIS;

  /**
   * Starts the named broker on the store in {@code directory}, which may be new. Of the modes,
   * Artemis knows only {@link BrokerMode#STOCK}. A policy other than the default needs ActiveMQ
   * Classic.
   */
  public static BrokerPeer open(String name, Path directory, BrokerMode mode, QueuePolicy policy)
      throws Exception {
    if (!policy.equals(QueuePolicy.DEFAULT)) {
      requireActiveMq(name, "a queue policy");
    }
    BrokerPeers peer = named(name);
    return switch (peer) {
      case ARTEMIS -> new ArtemisBroker(directory, mode);
      default ->
          new ActiveMqBroker(
              name, peer.store(directory), directory, mode, policy, peer.plugins(directory));
    };
  }

  /** Returns the client side of a broker that another process runs at {@code address}. */
  public static BrokerPeer connect(String name, String address) {
    boolean artemis = named(name) == ARTEMIS;
    return new BrokerPeer(artemis ? Endpoint.artemis(address) : Endpoint.activeMq(address));
  }

  /**
   * Rejects a peer that is another broker.
   *
   * @param feature what needs ActiveMQ Classic, for the error message
   */
  public static void requireActiveMq(String name, String feature) {
    if (named(name) == ARTEMIS) {
      throw new IllegalArgumentException(
          "%s needs ActiveMQ Classic; remove the peer '%s' from the trial"
              .formatted(feature, name));
    }
  }

  /** Returns the archive of a {@link #LEVEE_ARCHIVE} that was opened in {@code directory}. */
  public static Path archiveIn(Path directory) {
    return directory.resolve("archive");
  }

  private static BrokerPeers named(String name) {
    return Named.find(List.of(values()), name, "broker");
  }

  private List<BrokerPlugin> plugins(Path directory) {
    return this == BARE_JOURNAL
        ? List.of(next -> new BareJournal(next, JournalRing.create(directory)))
        : List.of();
  }

  private PersistenceAdapter store(Path directory) {
    return switch (this) {
      case LEVEE -> new LeveePersistenceAdapter();
      case LEVEE_ARCHIVE -> {
        LeveePersistenceAdapter store = new LeveePersistenceAdapter();
        store.setArchiveDirectory(archiveIn(directory).toString());
        yield store;
      }
      case KAHADB -> new KahaDBPersistenceAdapter();
      case KAHADB_SERIAL -> {
        KahaDBPersistenceAdapter store = new KahaDBPersistenceAdapter();
        store.setConcurrentStoreAndDispatchQueues(false);
        yield store;
      }
      case MEMORY, BARE_JOURNAL -> new MemoryPersistenceAdapter();
      case ARTEMIS -> throw new IllegalStateException(this + " has no store of its own");
    };
  }
}
