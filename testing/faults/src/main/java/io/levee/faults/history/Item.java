package io.levee.faults.history;

/**
 * One message for one consumer, or another effect such as a database row. No name has a space.
 *
 * @param queue the queue, subscription or table
 * @param sequence increases with each send of the producer
 */
public record Item(String queue, String producer, long sequence) {

  /** Reverses {@link #toString}. */
  public static Item parse(String text) {
    int slash = text.indexOf('/');
    int hash = text.lastIndexOf('#');
    return new Item(
        text.substring(0, slash).intern(),
        text.substring(slash + 1, hash).intern(),
        Long.parseLong(text.substring(hash + 1)));
  }

  @Override
  public String toString() {
    return queue + "/" + producer + "#" + sequence;
  }
}
