package io.levee.activemq.schema;

import io.levee.store.StoredMessage;
import jakarta.jms.Message;

/**
 * The JMS priorities in three groups: above, at and below the default. Messages keep their order
 * within a band.
 */
public enum PriorityBand {
  HIGH(0, 5, 9),
  DEFAULT(1, 4, 4),
  LOW(2, 0, 3);

  /** The bands in dispatch order. */
  public static final PriorityBand[] SERVED = values();

  public final int lowest;
  public final int highest;
  private final int lane;

  PriorityBand(int lane, int lowest, int highest) {
    this.lane = lane;
    this.lowest = lowest;
    this.highest = highest;
  }

  public static PriorityBand of(int priority) {
    if (priority == Message.DEFAULT_PRIORITY) {
      return DEFAULT;
    }
    return priority > Message.DEFAULT_PRIORITY ? HIGH : LOW;
  }

  /** The middle lane also has the messages that were stored while priorities were off. */
  public static int servedPriority(StoredMessage stored) {
    PriorityBand band = SERVED[stored.position().lane()];
    return Math.clamp(JmsMessages.priority(stored), band.lowest, band.highest);
  }

  /** Returns the queue lane that stores this band. */
  public int lane() {
    return lane;
  }
}
