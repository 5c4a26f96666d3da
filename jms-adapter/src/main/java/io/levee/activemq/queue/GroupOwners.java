package io.levee.activemq.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.group.CachedMessageGroupMapFactory;
import org.apache.activemq.broker.region.group.MessageGroupMap;
import org.apache.activemq.broker.region.group.MessageGroupMapFactory;
import org.apache.activemq.broker.region.group.MessageGroupSet;
import org.apache.activemq.broker.region.group.SimpleMessageGroupSet;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;

/**
 * The owners of the most recent message groups, and of all that have a message in the queue's
 * memory. ActiveMQ's cache also forgets a group with unacknowledged messages, and a second consumer
 * then gets the later ones at the same time.
 */
final class GroupOwners implements MessageGroupMap {

  private final LeveeQueue queue;
  private final int recent;

  /** The least recently used comes first. */
  private final Map<String, ConsumerId> owners = new LinkedHashMap<>(16, 0.75f, true);

  private long pruneAbove;

  private GroupOwners(LeveeQueue queue, int recent) {
    this.queue = queue;
    this.recent = recent;
    this.pruneAbove = recent;
  }

  /**
   * Returns {@code configured} unless it makes ActiveMQ's cache in at least its default size. A
   * smaller one is meant to move groups between consumers.
   */
  static MessageGroupMapFactory inPlaceOf(MessageGroupMapFactory configured, LeveeQueue queue) {
    return configured instanceof CachedMessageGroupMapFactory cache
            && cache.getClass() == CachedMessageGroupMapFactory.class
            && cache.getCacheSize() >= new CachedMessageGroupMapFactory().getCacheSize()
        ? () -> new GroupOwners(queue, cache.getCacheSize())
        : configured;
  }

  /** The caller holds the queue's dispatch lock. */
  @Override
  public void put(String group, ConsumerId owner) {
    synchronized (this) {
      owners.put(group, owner);
      if (owners.size() <= pruneAbove) {
        return;
      }
    }
    List<ConsumerId> former = prune(queue.paged.all());
    Map<ConsumerId, ConsumerInfo> consumers = consumers();
    for (ConsumerId each : former) {
      if (consumers.containsKey(each)) { // the queue gives a new group to the owner of the fewest
        consumers.get(each).decrementAssignedGroupCount(queue.getActiveMQDestination());
      }
    }
  }

  /** Returns the former owner of each group that is forgotten. */
  private synchronized List<ConsumerId> prune(List<MessageReference> pagedIn) {
    Set<String> busy =
        pagedIn.stream().map(MessageReference::getGroupID).collect(Collectors.toSet());
    List<ConsumerId> former = new ArrayList<>();
    for (String group :
        owners.keySet().stream().limit(Math.max(0, owners.size() - recent)).toList()) {
      if (!busy.contains(group)) {
        former.add(owners.remove(group));
      }
    }
    // The next new groups share the cost of the next pass.
    pruneAbove = (long) owners.size() + Math.max(recent / 4, pagedIn.size());
    return former;
  }

  private Map<ConsumerId, ConsumerInfo> consumers() {
    Map<ConsumerId, ConsumerInfo> byId = new HashMap<>();
    queue
        .getConsumers()
        .forEach(each -> byId.put(each.getConsumerInfo().getConsumerId(), each.getConsumerInfo()));
    return byId;
  }

  @Override
  public synchronized ConsumerId get(String group) {
    return owners.get(group);
  }

  @Override
  public synchronized ConsumerId removeGroup(String group) {
    return owners.remove(group);
  }

  @Override
  public synchronized MessageGroupSet removeConsumer(ConsumerId consumer) {
    SimpleMessageGroupSet owned = new SimpleMessageGroupSet();
    owners.forEach((group, owner) -> {
      if (owner.equals(consumer)) {
        owned.add(group);
      }
    });
    owners.values().removeIf(consumer::equals);
    return owned;
  }

  @Override
  public void removeAll() {
    synchronized (this) {
      owners.clear();
    }
    consumers()
        .values()
        .forEach(each -> each.clearAssignedGroupCount(queue.getActiveMQDestination()));
  }

  @Override
  public synchronized Map<String, String> getGroups() {
    return owners.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().toString()));
  }

  @Override
  public String getType() {
    return "cached";
  }

  @Override
  public void setDestination(Destination same) {}
}
