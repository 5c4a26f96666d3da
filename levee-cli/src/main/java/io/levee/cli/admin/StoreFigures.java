package io.levee.cli.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JobEntry;
import io.levee.cli.console.Plural;
import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.archive.write.ArchivePresence;
import io.levee.leveldb.edit.ArchiveHint;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DeadLetterRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.ArchiveStatus;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.Destination;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationInfo;
import io.levee.store.DiskHolder;
import io.levee.store.DiskUse;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.SubscriptionInfo;
import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicInfo.ReaderInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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
            figuresOf(store, info, channel ? countOrigins(engine, info, progress) : Map.of()));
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
              .map(status -> ArchiveFigures.of(status, timelines(inspection)))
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

  /**
   * Counts the dead letters of a channel by origin. It scans their index, because the store's pages
   * read each message and skip those that an in-doubt branch holds.
   */
  private static Map<String, Long> countOrigins(
      Engine engine, DestinationInfo channel, ProgressListener progress) {
    byte[] countersKey = Keys.counters(channel.id());
    CountersRecord counters =
        CountersRecord.fromBytes(countersKey, engine.get(countersKey).orElseThrow());
    long purgedBelow = counters.lanes().get(0).low();
    Map<String, Long> counts = new TreeMap<>();
    long[] counted = {0};
    engine.scan(
        Keys.deadLettersOf(channel.id(), 0),
        (key, value) -> {
          long sequence = Keys.sequenceOfDeadLetter(key);
          if (sequence != Keys.FENCE && sequence >= purgedBelow) {
            counts.merge(DeadLetterRecord.fromBytes(key, value).origin().toString(), 1L, Long::sum);
            progress.progress("Counting dead letters", ++counted[0], channel.messageCount());
          }
          return true;
        });
    return counts;
  }

  record TimelineFigures(String id, String writer, boolean retired, long lastCommit) {
    String text() {
      return "%s to commit %d, written by %s%s"
          .formatted(id, lastCommit, writer, retired ? " (retired)" : "");
    }
  }

  private static List<TimelineFigures> timelines(Inspection inspection) {
    Optional<String> archive = ArchiveHint.read(inspection.place().path());
    if (archive.isEmpty()) {
      return List.of();
    }
    String store = ArchivePresence.storeId(inspection.engine()).toString();
    try {
      return Layout.withTimeout(() ->
          Catalog.outline(Path.of(archive.get(), store)).stream()
              .map(line ->
                  new TimelineFigures(
                      line.id(), line.writer(), line.isRetired(), line.lastCommit()))
              .toList());
    } catch (IOException e) {
      inspection
          .place()
          .warnings()
          .accept("Cannot list the archive in " + archive.get() + ": " + e);
      return List.of();
    }
  }

  /**
   * The JSON field {@code archive} of {@code levee stats}: the part of {@link ArchiveStatus} that a
   * store records with its last commit.
   *
   * @param missing whether the store cannot find its files, which is the only error that it records
   * @param timelines those of this store and its copies in the archive; empty if it is out of reach
   */
  record ArchiveFigures(
      long archivedCommit,
      long lagCommits,
      long lagMillis,
      long gaps,
      boolean restorable,
      boolean missing,
      List<TimelineFigures> timelines) {

    static ArchiveFigures of(ArchiveStatus status, List<TimelineFigures> timelines) {
      return new ArchiveFigures(
          status.archivedCommit(),
          status.lagCommits(),
          status.lagMillis(),
          status.gaps(),
          status.restorable(),
          !status.error().isEmpty(),
          timelines);
    }

    String text() {
      String lag =
          lagCommits == 0
              ? "no lag"
              : String.format(
                  Locale.ROOT,
                  "lag %s (%,.1f s)",
                  Plural.of(lagCommits, "commit"),
                  lagMillis / 1e3);
      String state =
          restorable
              ? "restorable to commit " + archivedCommit
              : missing
                  ? "NOT FOUND (is its disk mounted?)"
                  : "NOT restorable until the next base backup is complete";
      return String.join(", ", state, lag, Plural.of(gaps, "gap"));
    }
  }

  /**
   * One of those who hold the disk of a store.
   *
   * @param kind what it is
   * @param name its name; empty for what has none
   * @param count how many messages, items or bodies it holds
   * @param bytes their bytes
   */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  record HolderFigures(String kind, String name, long count, long bytes) {

    static HolderFigures of(DiskHolder holder) {
      String destination = holder.destination().map(Object::toString).orElse("");
      String name =
          holder
              .subscription()
              .map(subscription -> destination + " " + readable(subscription))
              .or(() -> holder.branch().map(Object::toString))
              .or(holder::collection)
              .orElse(destination);
      return new HolderFigures(kind(holder.kind()), name, holder.count(), holder.bytes());
    }

    private static String kind(DiskHolder.Kind kind) {
      return switch (kind) {
        case DESTINATION -> "destination";
        case SUBSCRIPTION -> "subscription";
        case BRANCH -> "branch in doubt";
        case COLLECTION -> "collection";
        case TOPIC -> "topic";
        case UNFINISHED_BODIES -> "unfinished bodies";
        case DEAD_SPACE -> "dead space";
      };
    }
  }

  /**
   * A log topic as {@code levee stats} prints it.
   *
   * @param first the oldest retained position; one more than {@code last} if there is none
   * @param last the last position that was assigned
   * @param delayedCount messages that will be appended later
   */
  record LogTopicFigures(
      String name,
      long messageCount,
      long messageBytes,
      long first,
      long last,
      long delayedCount,
      List<Reader> readers,
      List<Group> groups) {

    /** A named reader. */
    record Reader(String name, long position, long lag) {
      static Reader of(ReaderInfo reader) {
        return new Reader(reader.name(), reader.position(), reader.lag());
      }
    }

    /** A consumer group. Its lag counts from {@code committed}. */
    record Group(
        String name,
        long position,
        long committed,
        long lag,
        int inFlight,
        long redelivered,
        long givenUp) {
      static Group of(GroupInfo group) {
        return new Group(
            group.name(),
            group.position(),
            group.committed(),
            group.lag(),
            group.inFlight(),
            group.redelivered(),
            group.givenUp());
      }
    }

    static LogTopicFigures of(TopicInfo topic) {
      return new LogTopicFigures(
          topic.name(),
          topic.count(),
          topic.bytes(),
          topic.first(),
          topic.last(),
          topic.delayed().messages(),
          topic.readers().stream().map(Reader::of).toList(),
          topic.groups().stream().map(Group::of).toList());
    }
  }
}
