package io.levee.activemq.cursor;

import jakarta.jms.Message;

/**
 * What is more urgent than the default priority, what has it, and what is less urgent. Within a
 * band messages keep their order.
 */
public enum PriorityBand {
  HIGH(0),
  DEFAULT(1),
  LOW(2);

  /** The bands in the order in which they are served. */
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

  /** The lane of a queue that holds it. */
  public int lane() {
    return lane;
  }
}
