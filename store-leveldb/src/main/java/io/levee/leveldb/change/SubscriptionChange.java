package io.levee.leveldb.change;

import io.levee.leveldb.key.SubscriptionRecord;

/** The changes to the durable subscriptions of JMS topics. */
public sealed interface SubscriptionChange extends Change {

  /**
   * A subscription came to be.
   *
   * @param topicId its topic
   * @param id its number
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
   * A subscription does not wait for a message any more.
   *
   * @param subscription the subscription
   * @param sequence the message's sequence in the topic
   * @param bytes what the message counts for
   */
  record MessageSettled(SubscriptionImage subscription, long sequence, long bytes)
      implements SubscriptionChange {

    @Override
    public void writeTo(WriteSet out) {
      // Written once for each batch, as the ranges that came of it.
    }

    @Override
    public void applyTo(Image image) {
      long topicLow = image.destination(subscription.topicId()).orElseThrow().low(0);
      subscription.settle(sequence, bytes, topicLow);
      image.touch(subscription);
    }
  }

  /**
   * A subscription is gone; what nobody waits for any more has to be swept out.
   *
   * @param subscription what it was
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
   * Sweeping out what every subscription has settled came further in a topic.
   *
   * @param topicId the topic
   * @param nextFrom where to go on; 0 when all of it was looked at
   * @param generation which sweep it was
   */
  record TopicSwept(int topicId, long nextFrom, long generation) implements SubscriptionChange {

    @Override
    public void writeTo(WriteSet out) {
      // The place to go on from is part of the counters.
    }

    @Override
    public void applyTo(Image image) {
      image.change(topicId).sweptThrough(nextFrom, generation);
    }
  }
}
