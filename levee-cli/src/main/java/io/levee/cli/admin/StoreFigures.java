package io.levee.cli.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JobEntry;
import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.Destination;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationInfo;
import io.levee.store.DiskUse;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.SubscriptionInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What is in a store, in the form that {@code levee stats} prints.
 *
 * @param directory the store's directory
 * @param snapshot null for a stopped store
 * @param archive null for a backup, and for a store that was last written without an archive
 * @param messageCount the messages of all destinations, without log topics
 * @param messageBytes their bytes
 * @param diskBytes what its files take
 * @param disk the same by what takes it
 * @param holders what holds the disk, the twenty largest; a subscription's and a branch's messages
 *     are counted in their destination, too
 * @param keyBytes what each kind of keys takes in tables
 * @param destinations its destinations, in their order
 * @param collections its collections, in the order of their names
 * @param logTopics its log topics, in the order of their names
 * @param schedulers the number of jobs in each scheduler of the broker
 */
public record StoreFigures(
    String directory,
    @JsonInclude(JsonInclude.Include.NON_NULL) SnapshotInfo snapshot,
    @JsonInclude(JsonInclude.Include.NON_NULL) ArchiveFigures archive,
    long messageCount,
    long messageBytes,
    long diskBytes,
    Map<String, Long> disk,
    List<HolderFigures> holders,
    Map<String, Long> keyBytes,
    List<DestinationFigures> destinations,
    List<CollectionInfo> collections,
    List<LogTopicFigures> logTopics,
    Map<String, Long> schedulers) {

  private static final int HOLDERS = 20;

  /** A queue, a topic or a dead-letter channel. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  record DestinationFigures(
      String kind,
      String name,
      long messageCount,
      long messageBytes,
      long lastSequence,
      long heldCount,
      long delayedCount,
      long delayedBytes,
      long retryCount,
      List<Subscription> subscriptions,
      Map<String, Long> deadLettersByOrigin) {}

  /** A durable subscription and what waits for it. */
  record Subscription(String name, long pendingCount, long pendingBytes) {}

  /** The figures of the store in {@code place}, as they are before it is opened for it. */
  public static StoreFigures of(StorePlace place) throws IOException {
    try (Inspection inspection = Inspection.ofStopped(place)) {
      return of(inspection, ProgressListener.NONE);
    }
  }

  static StoreFigures of(Inspection inspection, ProgressListener progress) throws IOException {
    Path directory = inspection.place().path();
    Engine engine = inspection.engine();
    try (LevelDbMessageStore store = inspection.openStore()) {
      List<DestinationFigures> destinations = new ArrayList<>();
      for (DestinationInfo info : store.destinations()) {
        boolean channel = info.destination().kind() == Kind.DEAD_LETTER_CHANNEL;
        destinations.add(
            figuresOf(store, info, channel ? DeadLetterScan.of(engine, info, progress) : Map.of()));
      }
      DiskUse use = store.diskUse(HOLDERS);
      Map<String, Long> disk =
          inspection.backup().isPresent()
              ? Map.of("backup", engine.diskBytes())
              : StoreFiles.bytesByType(directory);
      return new StoreFigures(
          directory.toAbsolutePath().toString(),
          inspection.snapshot().orElse(null),
          store
              .archiveStatus()
              .filter(status -> inspection.backup().isEmpty())
              .map(ArchiveFigures::of)
              .orElse(null),
          destinations.stream().mapToLong(DestinationFigures::messageCount).sum(),
          destinations.stream().mapToLong(DestinationFigures::messageBytes).sum(),
          disk.values().stream().mapToLong(Long::longValue).sum(),
          disk,
          use.holders().stream().map(HolderFigures::of).toList(),
          use.keyBytes(),
          destinations,
          store.collections().list(),
          store.topics().list().stream().map(LogTopicFigures::of).toList(),
          schedulers(store));
    }
  }

  private static DestinationFigures figuresOf(
      LevelDbMessageStore store, DestinationInfo info, Map<String, Long> origins) {
    Destination destination = info.destination();
    return new DestinationFigures(
        kind(destination.kind()),
        destination.name(),
        info.messageCount(),
        info.messageBytes(),
        info.lastSequence(),
        info.heldCount(),
        info.delayedCount(),
        info.delayedBytes(),
        store.delayedJobs().retries(destination),
        subscriptions(store, destination),
        origins);
  }

  static String kind(Kind kind) {
    return switch (kind) {
      case QUEUE -> "queue";
      case TOPIC -> "topic";
      case DEAD_LETTER_CHANNEL -> "dead letters";
    };
  }

  private static List<Subscription> subscriptions(MessageStore store, Destination topic) {
    List<Subscription> subscriptions = new ArrayList<>();
    for (SubscriptionInfo each : store.subscriptions().list(topic)) {
      subscriptions.add(
          new Subscription(readable(each.name()), each.pendingCount(), each.pendingBytes()));
    }
    return subscriptions;
  }

  /** The adapter writes the length of the client's name before it; a person can do without. */
  public static String readable(Bytes name) {
    return name.toUtf8().replaceFirst("^\\d+:", "");
  }

  private static Map<String, Long> schedulers(MessageStore store) {
    Map<String, Long> jobs = new TreeMap<>();
    for (CollectionInfo collection : store.collections().list()) {
      BrokerCollections.schedulerOf(collection.name())
          .ifPresent(name -> jobs.put(name, JobEntry.count(collection)));
    }
    return jobs;
  }
}
