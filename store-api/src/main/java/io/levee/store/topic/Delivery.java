package io.levee.store.topic;

/**
 * One delivery of a message to a worker of a {@link ConsumerGroup}.
 *
 * <p>The group, its id, the position and the delivery count identify the delivery, so settling it
 * cannot affect a later delivery of the same message to another worker. It is valid until the
 * message is acknowledged, given up on or redelivered, or the group is {@linkplain
 * ConsumerGroup#startAt moved}. A passed deadline alone does not invalidate it.
 *
 * @param topic the topic's name
 * @param group the group's name
 * @param groupId the group's id, which changes whenever the group is moved or recreated
 * @param deliveries the delivery count: 1 for the first delivery of the message
 * @param deadlineMillis when the message is due for redelivery unless it is settled, in
 *     milliseconds since the epoch. It does not reflect later steps of the wall clock
 * @param message the message
 */
public record Delivery(
    String topic,
    String group,
    int groupId,
    int deliveries,
    long deadlineMillis,
    StoredTopicMessage message) {

  /** Returns the message's position. */
  public long position() {
    return message.position();
  }
}
