package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.NOT_A_TOPIC;
import static io.levee.store.StoreException.Code.TOPIC_EXISTS;
import static io.levee.testkit.model.ModelCommit.refuseUnless;

import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.Topics;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The topics of the model. */
final class ModelTopics implements Topics {

  private final ModelStore model;

  ModelTopics(ModelStore model) {
    this.model = model;
  }

  /** The same names as those of collections. */
  static String requireName(String name) {
    return new CollectionInfo(name, 0, 0).name();
  }

  @Override
  public Topic create(String name, TopicOptions options) {
    return create(name, options, true);
  }

  @Override
  public Topic createIfAbsent(String name, TopicOptions options) {
    return create(name, options, false);
  }

  private Topic create(String name, TopicOptions options, boolean absent) {
    Objects.requireNonNull(options, "options");
    int size = Bytes.utf8(requireName(name)).size();
    model.change(next -> {
      refuseUnless(!absent || !next.topics.containsKey(name), TOPIC_EXISTS, name);
      refuseUnless(size <= model.limits().maxNameBytes(), NAME_TOO_LONG, name);
      return next.topics.computeIfAbsent(
          name, none -> new ModelTopic(name, ++next.lastTopicId, options, model.nowMillis()));
    });
    return get(name);
  }

  @Override
  public void alter(String name, TopicOptions options) {
    Objects.requireNonNull(options, "options");
    model.change(next -> {
      ModelTopic topic = next.topic(name);
      topic.options = options;
      topic.trim();
      return topic;
    });
  }

  @Override
  public boolean drop(String name) {
    return model.change(next -> {
      next.requireUnneeded(false, name);
      return next.topics.remove(name) != null;
    });
  }

  @Override
  public Topic get(String name) {
    model.state().topic(name);
    return new ModelTopicView(model, name);
  }

  @Override
  public Optional<TopicInfo> find(String name) {
    return list().stream().filter(info -> info.name().equals(name)).findFirst();
  }

  @Override
  public List<TopicInfo> list() {
    return model.state().topics.keySet().stream().map(name -> model.topic(name).info()).toList();
  }

  static ModelTopic require(ModelState state, String name) {
    ModelTopic topic = state.topics.get(name);
    refuseUnless(topic != null, NOT_A_TOPIC, name);
    return topic;
  }
}
