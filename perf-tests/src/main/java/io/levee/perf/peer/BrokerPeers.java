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

/** The brokers that can be measured: ActiveMQ, each time with another store, and others. */
public enum BrokerPeers {
  /** With Levee. */
  LEVEE,
  /** With KahaDB as it comes. */
  KAHADB,
  /** With KahaDB that stores each message before it is handed to a consumer. */
  KAHADB_SERIAL,
  /** With KahaDB that never forces its journal: a power cut takes what was confirmed. */
  KAHADB_UNSYNCED,
  /** With its tables in an H2 database in this process; it is as careless. */
  JDBC_H2,
  /** With its tables in a PostgreSQL database, which {@link Participation#POSTGRESQL} names. */
  JDBC_POSTGRESQL,
  /** With nothing on the disk: what the broker allows. */
  MEMORY,
  /** With the memory store and one synced append per commit: what broker and disk allow. */
  BARE_JOURNAL,
  /** ActiveMQ Artemis. */
  ARTEMIS,
  /** Apache Qpid Broker-J. */
  QPID;

  /**
   * The broker of that name, with what it stored in {@code directory} before, if anything.
   *
   * @throws UnsupportedOperationException when its clients cannot come this way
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

  private List<BrokerPlugin> plugins(Path directory) {
    return this == BARE_JOURNAL
        ? List.of(next -> new BareJournal(next, JournalRing.create(directory)))
        : List.of();
  }

  private PersistenceAdapter store(Path directory) throws SQLException {
    return switch (this) {
      case LEVEE -> new LeveePersistenceAdapter();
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
