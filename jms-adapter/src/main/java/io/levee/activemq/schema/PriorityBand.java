package io.levee.activemq.schema;

import jakarta.jms.Message;

/**
 * The JMS priorities in three groups: above, at and below the default. Messages keep their order
 * within a band.
 */
public enum PriorityBand {
  HIGH(0),
  DEFAULT(1),
  LOW(2);

  /** The bands in dispatch order. */
  public static final PriorityBand[] SERVED = values();

  private final int lane;

  PriorityBand(int lane) {
    this.lane = lane;
  }

  public static PriorityBand of(int priority) {
    if (priority == Message.DEFAULT_PRIORITY) {
      return DEFAULT;
    }
    return priority > Message.DEFAULT_PRIORITY ? HIGH : LOW;
  }

  /** Returns the queue lane that stores this band. */
  public int lane() {
    return lane;
  }
}
