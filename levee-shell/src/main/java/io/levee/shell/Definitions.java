package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicOptions;
import java.util.List;

/** Runs {@code DEFINE}, {@code ALTER} and {@code DROP} on topics, groups and collections. */
final class Definitions {

  private final Session session;
  private final Shell shell;
  private final MessageStore store;

  /** Works on the session's current database. */
  Definitions(Session session) {
    this.session = session;
    this.shell = session.shell();
    this.store = shell.store();
  }

  static ObjectNode defined(boolean created) {
    return Json.object().put("defined", created);
  }

  static ObjectNode dropped(boolean there) {
    return Json.object().put("dropped", there);
  }

  ObjectNode topic(TableName table, boolean ifAbsent, TopicOptions options, TopicRules rules) {
    String name = session.nameOf(table);
    requireNoCollection(name);
    if (store.topics().find(name).isPresent()) {
      if (ifAbsent) {
        return defined(false);
      }
      throw new StoreException(
          Code.TOPIC_EXISTS, "Topic " + name + " already exists. Drop it first.");
    }
    shell.keepRules(name, rules); // first, so that no topic exists without its rules
    store.topics().create(name, options);
    return defined(true);
  }

  private void requireNoCollection(String name) {
    if (store.collections().find(name).isPresent()) {
      throw Refusal.COLLECTION_EXISTS.because(
          "Collection %s already exists. Drop it first.".formatted(name));
    }
  }

  ObjectNode alterTopic(TableName table, TopicOptions options, TopicRules rules) {
    String name = session.nameOf(table);
    store.topics().alter(name, options);
    shell.keepRules(name, rules);
    return Json.object().put("altered", true);
  }

  ObjectNode dropTopic(TableName table, boolean ifPresent) {
    String name = session.nameOf(table);
    if (!ifPresent) {
      store.topics().get(name);
    }
    List<DeclaredConsumer> consumers = shell.consumers().of(name);
    consumers.forEach(consumer -> shell.consumers().stop(consumer.name()));
    boolean there;
    try {
      there = store.topics().drop(name);
    } catch (StoreException e) { // a branch in doubt may need it
      consumers.forEach(shell.consumers()::resume);
      throw e;
    }
    consumers.forEach(consumer -> shell.consumers().remove(consumer.name()));
    shell.keepRules(name, TopicRules.NONE);
    return dropped(there);
  }

  ObjectNode collection(TableName table, boolean ifAbsent) {
    String name = session.nameOf(table);
    if (store.topics().find(name).isPresent()) {
      throw new StoreException(
          Code.TOPIC_EXISTS, "Topic " + name + " already exists. Drop it first.");
    }
    boolean there = store.collections().find(name).isPresent();
    if (!ifAbsent) {
      requireNoCollection(name);
    }
    store.collections().declare(name);
    return defined(!there);
  }

  ObjectNode dropCollection(TableName table, boolean ifPresent) {
    String name = session.nameOf(table);
    boolean there = store.collections().remove(name);
    if (!there && !ifPresent) {
      throw new StoreException(Code.UNKNOWN_COLLECTION, "Collection " + name + " does not exist.");
    }
    return dropped(there);
  }

  ObjectNode group(TableName table, String name, boolean ifAbsent, GroupOptions options) {
    Topic topic = session.topic(table);
    boolean there = Read.isGroup(topic, name);
    if (ifAbsent) {
      topic.createGroupIfAbsent(name, options);
    } else {
      topic.createGroup(name, options);
    }
    return defined(!there);
  }

  ObjectNode alterGroup(TableName table, String name, GroupOptions options) {
    Topic topic = requireGroup(session.topic(table), name);
    boolean quarantined =
        shell.consumers().of(topic.name()).stream()
            .anyMatch(consumer -> consumer.quarantine() && consumer.group().equals(name));
    if (quarantined) {
      requireDeadLetters(options);
    }
    topic.group(name).alter(options);
    return Json.object().put("altered", true);
  }

  ObjectNode startGroup(TableName table, String name, long position) {
    requireGroup(session.topic(table), name).group(name).startAt(Seek.after(position));
    return Json.object().put("altered", true);
  }

  ObjectNode dropGroup(TableName table, String name, boolean ifPresent) {
    Topic topic = session.topic(table);
    if (ifPresent && !Read.isGroup(topic, name)) {
      return dropped(false);
    }
    return dropped(requireGroup(topic, name).group(name).drop());
  }

  private static Topic requireGroup(Topic topic, String name) {
    if (!Read.isGroup(topic, name)) {
      throw Refusal.NO_SUCH_GROUP.because(
          "Topic %s has no group %s.".formatted(topic.name(), name));
    }
    return topic;
  }

  ObjectNode dropReader(TableName table, String name, boolean ifPresent) {
    boolean there = session.topic(table).reader(name).remove();
    if (!there && !ifPresent) {
      throw Refusal.NO_SUCH_CONSUMER.because(
          "Topic %s has no consumer %s.".formatted(session.nameOf(table), name));
    }
    return dropped(there);
  }

  ObjectNode consumer(DeclaredConsumer consumer, boolean ifAbsent) {
    if (shell.consumers().find(consumer.name()).isPresent()) {
      if (ifAbsent) {
        return defined(false);
      }
      throw Refusal.CONSUMER_EXISTS.because(
          "Topic consumer %s already exists. Drop it first.".formatted(consumer.name()));
    }
    GroupOptions group =
        store.topics().get(consumer.topic()).group(consumer.group()).info().options();
    if (consumer.quarantine()) {
      requireDeadLetters(group);
    }
    if (store.collections().find(consumer.collection()).isEmpty()) {
      throw new StoreException(
          Code.UNKNOWN_COLLECTION,
          "Collection " + consumer.collection() + " does not exist. Define it first.");
    }
    shell.consumers().add(consumer);
    return defined(true);
  }

  /** Without dead letters, a message that cannot be written would be redelivered forever. */
  private static void requireDeadLetters(GroupOptions group) {
    if (group.deadLetterTopic().isEmpty()) {
      throw Refusal.WRONG_OPTION.because(
          "ON FAILURE QUARANTINE requires a group with DELIVERIES and DEAD LETTER TO.");
    }
  }

  ObjectNode dropConsumer(String shortName, boolean ifPresent) {
    String name = session.inDatabase(shortName);
    boolean there = shell.consumers().find(name).isPresent();
    if (!there && !ifPresent) {
      throw Refusal.NO_SUCH_CONSUMER.because("Topic consumer %s does not exist.".formatted(name));
    }
    shell.consumers().remove(name);
    return dropped(there);
  }
}
