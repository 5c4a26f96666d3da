package io.levee.store;

/**
 * The two lanes that {@link MessageStore#addPriorityLanes} gives to a queue of one lane. Work
 * queues serve {@link #HIGH} before lane 0, and {@link #LOW} after it.
 *
 * <p>An empty collection, the marker, tells such a queue from one that was declared with three
 * lanes. A release that does not know the marker serves the lanes in their usual order.
 */
@Internal
public final class PriorityLanes {

  public static final int HIGH = 1;
  public static final int LOW = 2;
  public static final int COUNT = 3;

  private static final String MARKER_PREFIX = "levee.priorities/";

  private PriorityLanes() {}

  /** Returns the name of the queue's marker. */
  public static String marker(Destination queue) {
    return MARKER_PREFIX + queue;
  }

  public static boolean isMarker(String collection) {
    return collection.startsWith(MARKER_PREFIX);
  }

  /**
   * Whether the destination has lanes that it was not declared with. It reads nothing from disk.
   */
  public static boolean wereAdded(MessageStore store, DestinationInfo info) {
    return info.options().lanes() == COUNT
        && store.collections().find(marker(info.destination())).isPresent();
  }

  /** Returns the options of the destination without any lanes that were added. */
  public static DestinationOptions declared(MessageStore store, DestinationInfo info) {
    return wereAdded(store, info) ? info.options().withLanes(1) : info.options();
  }
}
