package io.levee.store;

import java.util.Objects;
import java.util.Optional;

/**
 * One user of disk space in a {@link DiskUse} report. Sizes are those of the stored headers and
 * bodies, or keys and values. On disk the data may be compressed, and the store's own keys add to
 * it.
 *
 * @param kind what uses the space
 * @param destination the destination, or the JMS topic of the subscription
 * @param subscription the name of the subscription
 * @param branch the id of the XA branch
 * @param collection the name of the collection or log topic
 * @param count the number of messages, items or bodies; 0 for dead space
 * @param bytes the number of bytes that removing it would free
 */
public record DiskHolder(
    Kind kind,
    Optional<Destination> destination,
    Optional<Bytes> subscription,
    Optional<BranchId> branch,
    Optional<String> collection,
    long count,
    long bytes) {

  /** The users of disk space. */
  public enum Kind {
    /** The messages of a destination, including its delayed jobs. */
    DESTINATION,
    /**
     * The messages that are pending for only this subscription. They are also counted in its JMS
     * topic. If subscriptions settle out of order, the size is an upper bound.
     */
    SUBSCRIPTION,
    /**
     * The data that an in-doubt XA branch will store, and the messages that it holds. Held messages
     * are also counted in their destination.
     */
    BRANCH,
    /** The items of a collection. */
    COLLECTION,
    /**
     * The messages of a {@linkplain io.levee.store.topic.Topic log topic}, including delayed ones.
     */
    TOPIC,
    /** All streamed bodies that no message uses yet. */
    UNFINISHED_BODIES,
    /** All deleted data that has not been compacted yet. */
    DEAD_SPACE
  }

  public DiskHolder {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(destination, "destination");
    Objects.requireNonNull(subscription, "subscription");
    Objects.requireNonNull(branch, "branch");
    Objects.requireNonNull(collection, "collection");
  }
}
