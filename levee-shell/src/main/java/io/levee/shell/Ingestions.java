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

/** The declared consumers, which work as long as the shell is open. */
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

  /** Starts one that is declared; or says why it has stopped by itself. */
  void resume(DeclaredConsumer consumer) {
    if (consumer.stopped().isEmpty()) {
      start(consumer);
    } else {
      log.warn(STOPPED, consumer.name(), consumer.stopped());
    }
  }

  /** All whose names begin so; a stopped one with its reason. */
  private List<DeclaredConsumer> declared(String beginning) {
    return catalogue.list(Kind.CONSUMER, beginning, DeclaredConsumer.class);
  }

  /** Those that read a topic. */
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

  /** What was declared of a topic. */
  TopicRules rules(String topic) {
    return catalogue.find(Kind.TOPIC, topic, TopicRules.class).orElse(TopicRules.NONE);
  }

  /** A store that has failed remembers nothing; the consumer goes on when it is opened again. */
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

  /** Ends what it does until it is resumed. */
  void stop(String name) {
    Optional.ofNullable(running.remove(name)).ifPresent(TopicConsumer::close);
  }

  void remove(String name) {
    stop(name);
    catalogue.remove(Kind.CONSUMER, name);
  }

  /** Ends them all, after what they can be handed out now. */
  void finish() {
    List<TopicConsumer> all = new ArrayList<>(running.values());
    running.clear();
    all.forEach(TopicConsumer::drain);
  }
}
