package io.levee.activemq;

import io.levee.activemq.host.PropertyText;
import io.levee.activemq.limit.QuotaRule;
import io.levee.activemq.limit.QuotaRule.WhenFull;

/**
 * An entry of the adapter's {@code storeQuotas}: a limit on the stored headers and bodies of some
 * queues and JMS topics. At the limit, the broker treats their producers as at its {@code
 * storeUsage} limit, and other destinations continue. With {@link #setWhenFull}, it drops the
 * oldest messages instead.
 *
 * <p>A destination counts only against its most specific entry. Patterns are compared part by part
 * from the left: a name comes before {@code *}, and {@code *} before {@code >}.
 */
public final class StoreQuota {

  private String queue;
  private String topic;
  private Long limitBytes;
  private Long maxMessages;
  private WhenFull whenFull = WhenFull.BLOCK;
  private boolean perDestination;

  /** Creates an entry that still needs its limit, and a queue or topic. */
  public StoreQuota() {}

  /** Sets the queues: a name, a wildcard such as {@code orders.>}, or several with commas. */
  public void setQueue(String pattern) {
    queue = pattern;
  }

  /** Sets the topics, in the same form as the queues. An entry can have both. */
  public void setTopic(String pattern) {
    topic = pattern;
  }

  /** Sets the limit, in bytes or with a unit, as in {@code 512mb} or {@code 2gb}. */
  public void setLimit(String size) {
    limitBytes = PropertyText.bytes("limit", size);
  }

  /** Sets a limit on the number of messages. It needs a {@code whenFull} that drops. */
  public void setMaxMessages(long count) {
    maxMessages = count;
  }

  /**
   * Sets what happens at the limit: {@code block}, the default, {@code drop_oldest} or {@code
   * dead_letter_oldest}. The last two give each durable subscription the limit to itself.
   */
  public void setWhenFull(String action) {
    whenFull = PropertyText.choice(WhenFull.class, "whenFull", action);
  }

  /** Sets whether each destination has the whole limit to itself. By default they share it. */
  public void setPerDestination(boolean perDestination) {
    this.perDestination = perDestination;
  }

  QuotaRule toRule() {
    return QuotaRule.parse(queue, topic, limitBytes, maxMessages, whenFull, perDestination);
  }
}
