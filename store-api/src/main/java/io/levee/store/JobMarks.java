package io.levee.store;

import java.util.Optional;

/**
 * What the Spring starter keeps in a store about the jobs that are rows of a database, as far as
 * the tools must know it.
 *
 * <p>A mark is an item whose key is a job's id, and whose value is the store's owner id. The
 * starter deletes the row of a mark that has lost its message, unless the owner id has changed
 * since. It runs a message without a mark as a new job, unless its row exists.
 */
@Internal
public final class JobMarks {

  /** The collection with the owner id. Without it, the starter takes a new one. */
  public static final String OWNER = "levee.jobs";

  /** With a destination's address, the name of the collection with its marks. */
  public static final String PREFIX = OWNER + "/";

  /** The collection with the progress of giving rows to the jobs that have none. */
  public static final String ADOPTION = "levee.adopting";

  /** How the producer of a job's identity starts. */
  public static final String PRODUCER_PREFIX = "job-";

  /** How many characters follow the prefix. */
  public static final int RANDOM_CHARACTERS = 20;

  private JobMarks() {}

  /** Returns the name of the collection with a destination's marks. */
  public static String collectionOf(Destination destination) {
    return PREFIX + destination;
  }

  /** Whether the collection is one of the starter's, which hold only in their own store. */
  public static boolean contains(String collection) {
    return collection.equals(OWNER) || collection.equals(ADOPTION) || collection.startsWith(PREFIX);
  }

  /** Returns the job's id, or empty for a message that was not made from a row. */
  public static Optional<String> idOf(MessageIdentity identity) {
    return Optional.of(identity.producer())
        .filter(producer -> producer.size() == PRODUCER_PREFIX.length() + RANDOM_CHARACTERS)
        .map(producer -> producer.toUtf8() + ":" + identity.sequence())
        .filter(id -> id.startsWith(PRODUCER_PREFIX));
  }
}
