package io.levee.perf.peer;

import io.levee.activemq.LeveePersistenceAdapter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.disk.journal.Journal.JournalDiskSyncStrategy;
import org.apache.activemq.store.memory.MemoryPersistenceAdapter;

/** The brokers that can be measured: ActiveMQ Classic with each store, and others. */
public enum BrokerPeers {
  /** With Levee. */
  LEVEE,
  /** With Levee, which writes an archive into {@link #archiveIn}. */
  LEVEE_ARCHIVE,
  /** With KahaDB's defaults. */
  KAHADB,
  /** With KahaDB, without concurrent store and dispatch. */
  KAHADB_SERIAL,
  /** With KahaDB, without journal syncs. A power cut loses confirmed messages. */
  KAHADB_UNSYNCED,
  /** With an H2 database in this process, which does not sync either. */
  JDBC_H2,
  /** With its tables in a PostgreSQL database, which {@link Participation#POSTGRESQL} names. */
  JDBC_POSTGRESQL,
  /** With the memory store: the broker's own limit. */
  MEMORY,
  /** With the memory store and one synced append per commit: the limit of broker and disk. */
  BARE_JOURNAL,
  /** ActiveMQ Artemis. */
  ARTEMIS,
  /** Apache Qpid Broker-J. */
  QPID;

  /**
   * Starts the named broker on the store in {@code directory}, which may be new.
   *
   * @throws UnsupportedOperationException if it does not support the transport
   */
  public static BrokerPeer open(String name, Path directory, Transport transport) throws Exception {
    return open(name, directory, transport, BrokerMode.DEFAULT);
  }

  /** The same in the given mode. Artemis knows only {@link BrokerMode#STOCK}, and Qpid none. */
  public static BrokerPeer open(String name, Path directory, Transport transport, BrokerMode mode)
      throws Exception {
    return open(name, directory, transport, mode, QueuePolicy.DEFAULT);
  }

  /** The same with a policy, which needs ActiveMQ Classic unless it is the default. */
  public static BrokerPeer open(
      String name, Path directory, Transport transport, BrokerMode mode, QueuePolicy policy)
      throws Exception {
    if (!policy.equals(QueuePolicy.DEFAULT)) {
      requireActiveMq(name, "a queue policy");
    }
    BrokerPeers peer = Named.find(List.of(values()), name, "broker");
    return switch (peer) {
      case ARTEMIS -> new ArtemisBroker(directory, transport, mode);
      case QPID -> new QpidBroker(directory, transport);
      default ->
          new ActiveMqBroker(
              name,
              peer.store(directory),
              directory,
              transport,
              mode,
              policy,
              peer.plugins(directory));
    };
  }

  /** Returns the client side of a broker that another process runs at {@code address}. */
  public static BrokerPeer connect(String name, String address) {
    return Named.find(List.of(values()), name, "broker") == ARTEMIS
        ? RemoteBroker.artemis(address)
        : RemoteBroker.activeMq(address);
  }

  /**
   * Rejects a peer that is another broker.
   *
   * @param feature what needs ActiveMQ Classic, for the error message
   */
  public static void requireActiveMq(String name, String feature) {
    BrokerPeers peer = Named.find(List.of(values()), name, "broker");
    if (peer == ARTEMIS || peer == QPID) {
      throw new IllegalArgumentException(
          "%s needs ActiveMQ Classic; remove the peer '%s' from the trial"
              .formatted(feature, name));
    }
  }

  /** Returns the archive of a {@link #LEVEE_ARCHIVE} that was opened in {@code directory}. */
  public static Path archiveIn(Path directory) {
    return directory.resolve("archive");
  }

  private List<BrokerPlugin> plugins(Path directory) {
    return this == BARE_JOURNAL
        ? List.of(next -> new BareJournal(next, JournalRing.create(directory)))
        : List.of();
  }

  private PersistenceAdapter store(Path directory) throws SQLException {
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
      case KAHADB_UNSYNCED -> {
        KahaDBPersistenceAdapter store = new KahaDBPersistenceAdapter();
        store.setJournalDiskSyncStrategy(JournalDiskSyncStrategy.NEVER.name());
        yield store;
      }
      case JDBC_H2 -> Databases.h2(directory);
      case JDBC_POSTGRESQL -> Databases.postgresql(directory);
      case MEMORY, BARE_JOURNAL -> new MemoryPersistenceAdapter();
      case ARTEMIS, QPID -> throw new IllegalStateException(this + " has no store of its own");
    };
  }
}
