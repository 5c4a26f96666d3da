package io.levee.shell;

import io.levee.shell.Catalogue.Kind;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.TopicConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The declared consumers, which run as long as the shell is open. */
final class Ingestions {

  private static final Logger log = LoggerFactory.getLogger(Ingestions.class);

  private static final String STOPPED = "Topic consumer {} has stopped. {}";

  private final MessageStore store;
  private final Catalogue catalogue;
  private final Map<String, TopicConsumer> running = new ConcurrentSkipListMap<>();

  Ingestions(MessageStore store, Catalogue catalogue) {
    this.store = store;
    this.catalogue = catalogue;
    declared("").forEach(this::resume);
  }

  /** Starts a declared consumer, or reports why it has stopped by itself. */
  void resume(DeclaredConsumer consumer) {
    if (consumer.stopped().isEmpty()) {
      start(consumer);
    } else {
      log.warn(STOPPED, consumer.name(), consumer.stopped());
    }
  }

  /** Returns the consumers with this name prefix. A stopped one includes its reason. */
  private List<DeclaredConsumer> declared(String beginning) {
    return catalogue.list(Kind.CONSUMER, beginning, DeclaredConsumer.class);
  }

  /** Returns the consumers of a topic. */
  List<DeclaredConsumer> of(String topic) {
    return declared("").stream().filter(each -> each.topic().equals(topic)).toList();
  }

  Optional<DeclaredConsumer> find(String name) {
    return catalogue.find(Kind.CONSUMER, name, DeclaredConsumer.class);
  }

  boolean isRunning(String name) {
    TopicConsumer consumer = running.get(name);
    return consumer != null && consumer.isRunning();
  }

  void add(DeclaredConsumer consumer) {
    catalogue.put(Kind.CONSUMER, consumer.name(), consumer);
    start(consumer);
  }

  private void start(DeclaredConsumer consumer) {
    Ingestion ingestion = new Ingestion(consumer, () -> rules(consumer.topic()), this::stopped);
    try {
      ConsumerGroup group = store.topics().get(consumer.topic()).group(consumer.group());
      running.put(
          consumer.name(), TopicConsumer.start(store, group, consumer.parallelism(), ingestion));
    } catch (StoreException e) {
      ingestion.ended(e);
    }
  }

  TopicRules rules(String topic) {
    return catalogue.find(Kind.TOPIC, topic, TopicRules.class).orElse(TopicRules.NONE);
  }

  /** A failed store cannot record the stop, so the consumer resumes at the next open. */
  private void stopped(DeclaredConsumer consumer) {
    log.warn(STOPPED, consumer.name(), consumer.stopped());
    try {
      catalogue.put(Kind.CONSUMER, consumer.name(), consumer);
    } catch (StoreException e) {
      if (e.category() != Category.FATAL) {
        log.warn("Could not store the reason why topic consumer {} stopped.", consumer.name(), e);
      }
    }
  }

  /** Stops a consumer until it is resumed. */
  void stop(String name) {
    Optional.ofNullable(running.remove(name)).ifPresent(TopicConsumer::close);
  }

  void remove(String name) {
    stop(name);
    catalogue.remove(Kind.CONSUMER, name);
  }

  /** Lets all consumers process the available messages, and stops them. */
  void finish() {
    List<TopicConsumer> all = new ArrayList<>(running.values());
    running.clear();
    all.forEach(TopicConsumer::drain);
  }
}
