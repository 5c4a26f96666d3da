package io.levee.leveldb.topic;

import io.levee.engine.EngineException;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.StoreException;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicPage;
import io.levee.store.worker.ConsumerLog;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Collects the positions that the writer assigned to one poll, and reads their messages. */
final class PollResult implements Intent.PollListener {

  private record Handed(int groupId, int deliveries, long dueAtMillis) {}

  private final String topic;
  private final String group;
  private final TreeMap<Long, Handed> messages = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>(0);
  private long lapsed;

  PollResult(String topic, String group) {
    this.topic = topic;
    this.group = group;
  }

  @Override
  public void handedOut(int groupId, long position, int deliveries, long dueAtMillis) {
    messages.put(position, new Handed(groupId, deliveries, dueAtMillis));
  }

  @Override
  public void lapsed(long count) {
    lapsed = count;
  }

  @Override
  public void givenUp(long position, int deliveries) {
    warnings.add(
        "Group %s gave up on message %d of topic %s after %d deliveries."
            .formatted(group, position, topic, deliveries));
  }

  @Override
  public void notGivenUp(long position, String refusal) {
    warnings.add(
        "Group %s cannot dead-letter message %d of topic %s and redelivers it. %s"
            .formatted(group, position, topic, refusal));
  }

  /** Called after the commit, so that the writer does not wait for the log. */
  void logWarnings() {
    warnings.forEach(ConsumerLog::warn);
  }

  /**
   * Reads the dispatched messages. One that retention has removed since is reported as lapsed by a
   * later poll. A damaged message does not block the others; the poll fails only if it has nothing
   * else to report.
   */
  Deliveries read(View view, TopicPages pages) {
    List<Delivery> deliveries = new ArrayList<>();
    FirstFailure damage = new FirstFailure();
    Long next = messages.isEmpty() ? null : messages.firstKey();
    while (next != null) {
      long through = next;
      try {
        through = readRun(next, view, pages, deliveries);
      } catch (StoreException | EngineException e) {
        if (!DamagedMessages.isDamage(e)) {
          throw e;
        }
        damage.keep(e);
      }
      next = messages.higherKey(through);
    }
    if (deliveries.isEmpty() && lapsed == 0) { // otherwise reported at its redelivery
      damage.rethrow();
    }
    return new Deliveries(deliveries, lapsed);
  }

  /**
   * Reads consecutive positions as one page. Returns the last position that was read or skipped.
   */
  private long readRun(long first, View view, TopicPages pages, List<Delivery> deliveries) {
    int run = 1;
    while (messages.containsKey(first + run)) {
      run++;
    }
    TopicPage page = pages.forward(view, first - 1, run);
    page.messages().forEach(message -> deliver(message, deliveries));
    return Math.max(first, page.next().offset());
  }

  private void deliver(StoredTopicMessage message, List<Delivery> deliveries) {
    Handed handed = messages.get(message.position());
    if (handed != null) {
      deliveries.add(
          new Delivery(
              topic, group, handed.groupId(), handed.deliveries(), handed.dueAtMillis(), message));
    }
  }
}
