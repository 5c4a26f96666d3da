package io.levee.cli.message;

import io.levee.activemq.schema.BrokerCollections;
import io.levee.cli.admin.StoreFigures;
import io.levee.cli.option.DestinationPattern;
import io.levee.store.CollectionInfo;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.SubscriptionInfo;
import io.levee.store.topic.TopicInfo;
import java.io.IOException;
import java.util.ArrayList;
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
          + " scheduler://JMS. The name alone is enough if it is unique."
          + DestinationPattern.HELP;

  /** The broker names its log topics with this prefix. */
  private static final String BROKER_TOPIC = "topic://";

  /**
   * What a name stands for.
   *
   * @param name the wildcard, or the name of the only source
   * @param all in the order in which they are taken
   * @param hint says that the name was not read as a wildcard, if that makes a difference
   */
  public record Matches(
      String name, boolean wildcard, List<MessageSource> all, Optional<String> hint) {}

  private Sources() {}

  /**
   * The sources that {@code text} names, or the given subscription of each.
   *
   * @param jobs whether a wildcard also matches the destinations that only scheduled jobs name
   * @throws IOException if there is none, or they are of several kinds
   */
  public static Matches resolve(
      MessageStore store, String text, Optional<String> subscription, boolean jobs)
      throws IOException {
    DestinationPattern typed = DestinationPattern.of(text);
    DestinationJobs.Census census = new DestinationJobs.Census(store, jobs && typed.isWildcard());
    Map<String, Supplier<MessageSource>> all = all(store, census);
    if (subscription.isPresent()) {
      all.keySet().removeIf(address -> !address.startsWith(BROKER_TOPIC));
    } else if ((jobs && typed.isWildcard()) || all.keySet().stream().noneMatch(typed::matches)) {
      // The broker creates a destination only when its first job is due.
      for (String address : census.destinations()) {
        all.putIfAbsent(address, () -> census.jobsOf(address).orElseThrow().awaited());
      }
    }
    DestinationPattern pattern = typed.among(all.keySet());
    List<String> found = named(all.keySet(), pattern);
    requireOneKind(found, pattern, subscription.isPresent());
    List<MessageSource> sources = new ArrayList<>();
    for (String address : found) {
      MessageSource source = all.get(address).get();
      if (subscription.isEmpty()) {
        sources.add(source);
      } else {
        subscription(store, ((DestinationSource) source).info(), subscription.get(), census)
            .ifPresent(sources::add);
      }
    }
    String name = pattern.isWildcard() ? pattern.name() : found.getFirst();
    if (sources.isEmpty()) {
      throw problem(
          "%s has no subscription %s. Run 'levee stats' to list its subscriptions.",
          name, subscription.orElseThrow());
    }
    return new Matches(
        pattern.isWildcard() ? name : sources.getFirst().name(),
        pattern.isWildcard(),
        sources,
        typed.literalHint(all.keySet()));
  }

  private static List<String> named(Set<String> all, DestinationPattern pattern) {
    return !pattern.isWildcard() && all.contains(pattern.name())
        ? List.of(pattern.name())
        : all.stream().filter(pattern::matches).toList();
  }

  private static void requireOneKind(List<String> found, DestinationPattern pattern, boolean topic)
      throws IOException {
    String name = pattern.name();
    if (found.isEmpty()) {
      String missing = pattern.isWildcard() ? "match for " + name : name;
      throw topic
          ? problem(
              "--subscription needs a JMS topic, and the store has no %s.%s",
              pattern.isWildcard() || name.startsWith(BROKER_TOPIC) ? missing : BROKER_TOPIC + name,
              pattern.shellHint())
          : problem(
              "The store has no %s. Run 'levee stats' to list its contents.%s",
              missing, pattern.shellHint());
    }
    List<String> choices =
        found.stream().map(it -> DestinationPattern.schemeOf(it) + name).distinct().toList();
    if ((pattern.isWildcard() ? choices : found).size() > 1) {
      throw problem(
          "The name %s is ambiguous. Use one of %s.",
          name, String.join(", ", choices.size() > 1 ? choices : found));
    }
  }

  private static Map<String, Supplier<MessageSource>> all(
      MessageStore store, DestinationJobs.Census census) {
    Map<String, Supplier<MessageSource>> all = new TreeMap<>();
    for (DestinationInfo info : store.destinations()) {
      all.put(
          info.destination().toString(),
          () -> new DestinationSource(store, info, Optional.empty(), census));
    }
    for (TopicInfo topic : store.topics().list()) {
      all.put(LogSource.SCHEME + topic.name(), () -> new LogSource(store, topic.name(), census));
    }
    for (CollectionInfo collection : store.collections().list()) {
      BrokerCollections.schedulerOf(collection.name())
          .ifPresent(
              name -> all.put(JobSource.SCHEME + name, () -> new JobSource(store, collection)));
    }
    return all;
  }

  private static Optional<MessageSource> subscription(
      MessageStore store, DestinationInfo topic, String name, DestinationJobs.Census census)
      throws IOException {
    List<SubscriptionInfo> all = store.subscriptions().list(topic.destination());
    List<SubscriptionInfo> found =
        all.stream().filter(each -> each.name().toUtf8().equals(name)).toList();
    if (found.isEmpty()) {
      found = all.stream().filter(each -> StoreFigures.readable(each.name()).equals(name)).toList();
    }
    if (found.size() > 1) {
      List<String> exact = found.stream().map(each -> each.name().toUtf8()).toList();
      throw problem("The name %s is ambiguous. Use one of %s.", name, String.join(", ", exact));
    }
    return found.stream()
        .findAny()
        .map(it -> new DestinationSource(store, topic, Optional.of(it), census));
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  private static IOException problem(String format, Object... values) {
    return new IOException(PlainText.of(format.formatted(values)));
  }
}
