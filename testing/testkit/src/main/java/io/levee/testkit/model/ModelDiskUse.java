package io.levee.testkit.model;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.store.DiskHolder.Kind;
import io.levee.store.DiskUse;
import io.levee.store.PageRequest;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicMessage;
import io.levee.testkit.model.ModelDtx.ModelBranch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Who would hold the disk if the model had one, found message by message. */
final class ModelDiskUse {

  private final List<DiskHolder> holders = new ArrayList<>();

  private ModelDiskUse() {}

  static DiskUse of(ModelState state, int limit) {
    ModelDiskUse use = new ModelDiskUse();
    state.destinations.values().forEach(use::add);
    state.branches.values().stream().filter(ModelBranch::inDoubt).forEach(use::add);
    state.collections.forEach(use::add);
    state.topics.values().forEach(use::add);
    Collection<Bytes> contents = state.contents.values();
    use.add(
        Kind.UNFINISHED_BODIES,
        null,
        null,
        null,
        null,
        contents.stream().map(Bytes::size).toList());
    use.holders.removeIf(holder -> holder.bytes() == 0);
    use.holders.sort(Comparator.comparingLong(DiskHolder::bytes).reversed());
    List<DiskHolder> largest =
        use.holders.stream().limit(PageRequest.first(limit).limit()).toList();
    return new DiskUse(largest, use.holders.size() > limit, 0, new TreeMap<>());
  }

  private void add(ModelDestination place) {
    List<Long> sizes = new ArrayList<>(sizes(place.messages.values()));
    place.delayed.forEach(job -> sizes.add(job.countedBytes()));
    add(Kind.DESTINATION, place.destination, null, null, null, sizes);
    for (Bytes name : place.subscriptions.keySet()) {
      List<ModelMessage> alone =
          place.pending(name).filter(message -> waiting(place, message) == 1).toList();
      add(Kind.SUBSCRIPTION, place.destination, name, null, null, sizes(alone));
    }
  }

  private static long waiting(ModelDestination topic, ModelMessage message) {
    return topic.subscriptions.values().stream()
        .filter(each -> each.waitsFor(message.position().sequence()))
        .count();
  }

  private static List<Long> sizes(Collection<ModelMessage> messages) {
    return messages.stream().map(ModelMessage::countedBytes).toList();
  }

  private void add(ModelBranch branch) {
    add(
        Kind.BRANCH,
        null,
        null,
        branch.id(),
        null,
        branch.promises().values().stream().map(each -> each.operation().bytes()).toList());
  }

  private void add(String collection, Map<Bytes, Bytes> items) {
    add(
        Kind.COLLECTION,
        null,
        null,
        null,
        collection,
        items.entrySet().stream().map(e -> e.getKey().size() + e.getValue().size()).toList());
  }

  private void add(ModelTopic topic) {
    List<Integer> sizes =
        Stream.concat(
                topic.messages.stream().map(StoredTopicMessage::message),
                topic.delayed.values().stream())
            .map(TopicMessage::size)
            .toList();
    add(Kind.TOPIC, null, null, null, topic.name, sizes);
  }

  private void add(
      Kind kind,
      Destination destination,
      Bytes subscription,
      BranchId branch,
      String collection,
      List<? extends Number> sizes) {
    holders.add(
        new DiskHolder(
            kind,
            Optional.ofNullable(destination),
            Optional.ofNullable(subscription),
            Optional.ofNullable(branch),
            Optional.ofNullable(collection),
            sizes.size(),
            sizes.stream().mapToLong(Number::longValue).sum()));
  }
}
