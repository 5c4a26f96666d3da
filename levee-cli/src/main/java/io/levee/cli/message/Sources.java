package io.levee.cli.message;

import io.levee.activemq.schema.BrokerCollections;
import io.levee.cli.admin.StoreFigures;
import io.levee.store.CollectionInfo;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.SubscriptionInfo;
import io.levee.store.topic.TopicInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Resolves the name of a source, with or without its scheme. */
public final class Sources {

  /** For a command's help. */
  public static final String HELP =
      "queue://NAME, topic://NAME, dlc://NAME (dead-letter channel), log://NAME (log topic) or"
          + " scheduler://JMS. The name alone is enough if it is unique.";

  /** The broker names its log topics with this prefix. */
  private static final String BROKER_TOPIC = "topic://";

  private Sources() {}

  /**
   * The source called {@code name}, or the given subscription of it.
   *
   * @throws IOException if there is none, or more than one
   */
  public static MessageSource resolve(
      MessageStore store, String name, Optional<String> subscription) throws IOException {
    if (subscription.isPresent()) {
      return subscription(store, name, subscription.get());
    }
    Map<String, Supplier<MessageSource>> all = all(store);
    List<String> found = named(all.keySet(), name);
    if (found.isEmpty()) {
      // The broker creates a destination only when its first job is due.
      for (String address : List.of(name, "queue://" + name, BROKER_TOPIC + name)) {
        if (address.matches("(?s)(queue|topic)://.+")) {
          DestinationJobs.of(store, address)
              .filter(jobs -> jobs.count() > 0)
              .ifPresent(jobs -> all.put(address, jobs::awaited));
        }
      }
      found = named(all.keySet(), name);
    }
    if (found.isEmpty()) {
      throw problem("The store has no %s. Run 'levee stats' to list its contents.", name);
    }
    if (found.size() > 1) {
      throw problem("The name %s is ambiguous. Use one of %s.", name, String.join(", ", found));
    }
    return all.get(found.get(0)).get();
  }

  private static List<String> named(Set<String> all, String name) {
    return all.contains(name)
        ? List.of(name)
        : all.stream().filter(each -> withoutScheme(each).equals(name)).toList();
  }

  private static Map<String, Supplier<MessageSource>> all(MessageStore store) {
    Map<String, Supplier<MessageSource>> all = new TreeMap<>();
    for (DestinationInfo info : store.destinations()) {
      all.put(info.destination().toString(), () -> new DestinationSource(store, info));
    }
    for (TopicInfo topic : store.topics().list()) {
      Supplier<MessageSource> source = () -> new LogSource(store, topic.name());
      all.put(LogSource.SCHEME + topic.name(), source);
      if (topic.name().startsWith(BROKER_TOPIC)) {
        all.putIfAbsent(LogSource.SCHEME + withoutScheme(topic.name()), source);
      }
    }
    for (CollectionInfo collection : store.collections().list()) {
      BrokerCollections.schedulerOf(collection.name())
          .ifPresent(
              name -> all.put(JobSource.SCHEME + name, () -> new JobSource(store, collection)));
    }
    return all;
  }

  private static String withoutScheme(String name) {
    return name.replaceFirst("^[a-z]+://", "");
  }

  private static MessageSource subscription(MessageStore store, String topic, String name)
      throws IOException {
    String wanted = topic.startsWith(BROKER_TOPIC) ? topic : BROKER_TOPIC + topic;
    DestinationInfo info =
        store.destinations().stream()
            .filter(each -> each.destination().toString().equals(wanted))
            .findFirst()
            .orElseThrow(() ->
                problem("--subscription needs a JMS topic, and the store has no %s.", wanted));
    List<SubscriptionInfo> all = store.subscriptions().list(info.destination());
    List<SubscriptionInfo> found =
        all.stream().filter(each -> each.name().toUtf8().equals(name)).toList();
    if (found.isEmpty()) {
      found = all.stream().filter(each -> StoreFigures.readable(each.name()).equals(name)).toList();
    }
    if (found.isEmpty()) {
      throw problem(
          "%s has no subscription %s. Run 'levee stats' to list its subscriptions.", wanted, name);
    }
    if (found.size() > 1) {
      List<String> exact = found.stream().map(each -> each.name().toUtf8()).toList();
      throw problem("The name %s is ambiguous. Use one of %s.", name, String.join(", ", exact));
    }
    return new DestinationSource(store, info, Optional.of(found.get(0)));
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  private static IOException problem(String format, Object... values) {
    return new IOException(PlainText.of(format.formatted(values)));
  }
}
