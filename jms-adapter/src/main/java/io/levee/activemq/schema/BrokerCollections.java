package io.levee.activemq.schema;

import io.levee.leveldb.engine.directory.BrokerLayout;
import java.util.Optional;
import java.util.Set;

/** The names of the collections in which a broker keeps its own records. */
public final class BrokerCollections {

  /** The {@link MigrationNotes} and each {@link NoLocalNote}. */
  public static final String MIGRATION = BrokerLayout.MIGRATION_COLLECTION;

  /** The limit of the broker's sequence numbers. */
  public static final String SEQUENCE = "activemq.sequence";

  /** The markers of transactions that commit in parts. */
  public static final String PARTS = "activemq.parts";

  /**
   * The replay fences. The key is a connection id, and the value "NUMBER MILLIS", with the time of
   * the write.
   */
  public static final String FENCES = "activemq.fences";

  /** The positions of purged messages that prepared branches still hold. */
  public static final String DISMISSED = "activemq.dismissed";

  /** The messages of each queue and durable subscription that may have been delivered. */
  public static final String DELIVERED = "activemq.delivered";

  /** The name of the one scheduler that a broker uses. */
  public static final String BROKER_SCHEDULER = "JMS";

  private static final String SCHEDULER_PREFIX = "activemq.scheduler.";
  private static final Set<String> FIXED =
      Set.of(MIGRATION, SEQUENCE, PARTS, FENCES, DISMISSED, DELIVERED);

  private BrokerCollections() {}

  /** Whether {@code collection} belongs to the broker, and not to an application. */
  public static boolean contains(String collection) {
    return FIXED.contains(collection) || schedulerOf(collection).isPresent();
  }

  /** The collection that holds the jobs of {@code scheduler}. */
  public static String jobsOf(String scheduler) {
    return SCHEDULER_PREFIX + scheduler;
  }

  /** The scheduler whose jobs {@code collection} holds, or empty for any other collection. */
  public static Optional<String> schedulerOf(String collection) {
    return collection.startsWith(SCHEDULER_PREFIX)
        ? Optional.of(collection.substring(SCHEDULER_PREFIX.length()))
        : Optional.empty();
  }
}
