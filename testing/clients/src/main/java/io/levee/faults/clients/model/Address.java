package io.levee.faults.clients.model;

/** A queue or a topic, without the types of a client library. */
public record Address(String name, boolean topic) {

  /** The queue that only the campaign consumes. */
  public static final Address RESULTS = new Address("results", false);

  /** The virtual topic to which all stacks publish. */
  public static final Address EVENTS = new Address("VirtualTopic.events", true);

  /** The subscriber's queue of {@link #EVENTS} that is never deleted. */
  public static final Address AUDIT = subscriberQueue("audit");

  /** A queue to which all stacks send, and which is deleted with its messages. */
  public static final Address SCRATCH = new Address("scratch", false);

  /** Returns the queue in which a subscriber gets its copies of {@link #EVENTS}. */
  public static Address subscriberQueue(String subscriber) {
    return new Address("Consumer." + subscriber + "." + EVENTS.name, false);
  }
}
