package io.levee.leveldb.change;

import io.levee.leveldb.key.SubscriptionRecord;

/** The changes to the durable subscriptions of JMS topics. */
public sealed interface SubscriptionChange extends Change {

  /**
   * A subscription was created.
   *
   * @param topicId its topic
   * @param id its id
   * @param record its name, data and start
   */
  record SubscriptionAdded(int topicId, int id, SubscriptionRecord record)
      implements SubscriptionChange {

    @Override
    public void writeTo(WriteSet out) {
      // Written with the other subscriptions of the batch.
    }

    @Override
    public void applyTo(Image image) {
      image.touch(image.addSubscription(topicId, id, record));
      image.usedSubscriptionId(id);
    }
  }

  /**
   * A subscription has settled a message.
   *
   * @param subscription the subscription
   * @param sequence the message's sequence in the topic
   * @param bytes the message's size in the counters
   */
  record MessageSettled(SubscriptionImage subscription, long sequence, long bytes)
      implements SubscriptionChange {

    @Override
    public void writeTo(WriteSet out) {
      // Written once per batch, as the resulting ranges.
    }

    @Override
    public void applyTo(Image image) {
      long topicLow = image.destination(subscription.topicId()).orElseThrow().low(0);
      subscription.settle(sequence, bytes, topicLow);
      image.touch(subscription);
    }
  }

  /**
   * A subscription was removed. A sweep must remove the messages that only it needed.
   *
   * @param subscription its last state
   */
  record SubscriptionRemoved(SubscriptionImage subscription) implements SubscriptionChange {

    @Override
    public void writeTo(WriteSet out) {
      subscription.deleteFrom(out);
    }

    @Override
    public void applyTo(Image image) {
      subscription.end();
      image.removeSubscription(subscription);
      image.change(subscription.topicId()).sweep();
    }
  }

  /**
   * The sweep of a JMS topic for fully settled messages advanced.
   *
   * @param topicId the topic
   * @param nextFrom where to resume; 0 if the sweep is complete
   * @param generation which sweep it was
   */
  record TopicSwept(int topicId, long nextFrom, long generation) implements SubscriptionChange {

    @Override
    public void writeTo(WriteSet out) {
      // The resume position is stored with the counters.
    }

    @Override
    public void applyTo(Image image) {
      image.change(topicId).sweptThrough(nextFrom, generation);
    }
  }
}
