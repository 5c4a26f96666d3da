package io.levee.cli.transfer.scan;

import io.levee.activemq.admin.OfflineJobs;
import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JobEntry;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.option.DestinationPattern;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.Address.Kind;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.JmsNames;
import io.levee.cli.transfer.format.ToolCollections;
import io.levee.cli.transfer.format.Totals;
import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.select.SelectedMessages;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.damage.DamagedRecords.Damaged;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.topic.TopicInfo;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** An inspected store, and the part of it that is exported. */
public final class ExportSource implements AutoCloseable {

  private static final int PAGE = 200;

  private final Engine engine;
  private final LevelDbMessageStore store;
  private final OfflineStore offline;
  private final List<DestinationPattern> names = new ArrayList<>();
  private final Totals totals;
  private final Optional<SelectedMessages> selection;
  private final Set<Damaged> unreadable = new LinkedHashSet<>();

  private ExportSource(
      Engine engine,
      LevelDbMessageStore store,
      Totals totals,
      Optional<SelectedMessages> selection) {
    this.selection = selection;
    this.engine = engine;
    this.store = store;
    this.offline = new OfflineStore(store);
    this.totals = totals;
  }

  /**
   * Opens the store.
   *
   * @param names the addresses, bare names or wildcards to export; empty for everything
   */
  public static ExportSource open(
      Inspection inspection, List<String> names, AssumedOutcome inDoubt, Totals totals)
      throws IOException {
    StorePlace place = inspection.place();
    Engine engine = inspection.engine();
    Optional<SelectedMessages> selection = inspection.selection();
    ExportSource source =
        new ExportSource(
            engine,
            openOver(new OverlayEngine(engine), engine, inDoubt, totals),
            totals,
            selection);
    try {
      if (MigrationNotes.isIncomplete(place.path(), source.store)) {
        throw new IOException(
            place.path()
                + " holds an incomplete migration. The old store still has every message.");
      }
      // A selection by exact names holds nothing else.
      if (selection.isEmpty()
          || names.stream().anyMatch(it -> DestinationPattern.of(it).isWildcard())) {
        source.resolve(names);
      }
      source.findSetAside();
      return source;
    } catch (IOException | RuntimeException e) {
      source.close();
      throw e;
    }
  }

  private static LevelDbMessageStore openOver(
      OverlayEngine overlay, Engine engine, AssumedOutcome inDoubt, Totals totals)
      throws IOException {
    // With a running clock, retention could remove messages between two pages.
    StoreOptions options = StoreOptions.DEFAULT.withClock(InstantSource.fixed(Instant.now()));
    try {
      LevelDbMessageStore store = LevelDbMessageStore.openReadOnly(overlay, options);
      if (store.dtx().list(0, 1).items().isEmpty()) {
        return store;
      }
      store.close();
      BranchOutcomes.assume(overlay, inDoubt, totals);
      return LevelDbMessageStore.openReadOnly(overlay, options);
    } catch (IOException | RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  private void resolve(List<String> texts) throws IOException {
    Set<String> known = new HashSet<>();
    destinations().forEach(info -> known.addAll(namesOf(Address.of(info.destination()))));
    logTopics().forEach(info -> known.addAll(namesOf(new Address(Kind.LOG, info.name()))));
    collections().forEach(info -> known.addAll(namesOf(new Address(Kind.COLLECTION, info.name()))));
    List<DestinationPattern> typed = texts.stream().map(DestinationPattern::of).toList();
    if (typed.stream().anyMatch(name -> known.stream().noneMatch(name::matches))) {
      // A job's destination need not exist yet.
      forEachJob(
          any -> true,
          (_, _, message) ->
              message.ifPresent(jms -> jms.destinations().map(JmsNames::of).forEach(known::add)),
          false);
    }
    for (DestinationPattern each : typed) {
      DestinationPattern name = each.among(known);
      if (known.stream().noneMatch(name::matches)) {
        throw new IOException(
            "The store has no destination %s. 'levee stats' lists its destinations.%s"
                .formatted(name.name(), name.shellHint()));
      }
      each.literalHint(known).ifPresent(totals::warn);
      names.add(name);
    }
  }

  /** Finds what 'levee skip' has set aside in the exported part, and is still unreadable. */
  private void findSetAside() {
    DamagedRecords records = store.damagedRecords();
    Set<String> owners = new HashSet<>();
    destinations().forEach(info -> owners.add(info.destination().toString()));
    logTopics().forEach(info -> owners.add(info.name()));
    collections().forEach(info -> owners.add(info.name()));
    for (Damaged each : records.allSetAside()) {
      String owner = records.ownerOf(each).orElseThrow();
      // A job may be for any destination.
      if (owners.contains(owner) || BrokerCollections.schedulerOf(owner).isPresent()) {
        unreadable.add(each);
      }
    }
  }

  /** Leaves out a message of the channel of damaged messages. */
  public void leaveOut(Position position) {
    unreadable.add(Damaged.undecodable(position));
  }

  /** Receives a channel's dead letters in order. */
  public interface LetterVisitor {
    /** Returns whether to continue. */
    boolean visit(DeadLetter letter) throws IOException;
  }

  /** Leaves out those that 'levee skip' has moved there, if their bodies cannot be read. */
  public void forEachLetter(Destination channel, LetterVisitor visitor) throws IOException {
    DamagedRecords records = store.damagedRecords();
    boolean suspect = channel.equals(DamagedRecords.CHANNEL);
    long after = 0;
    for (boolean more = true; more; ) {
      Page<DeadLetter> page;
      try {
        page = store.deadLetters().list(channel.name(), after, suspect ? 1 : PAGE);
      } catch (StoreException e) { // a page includes the smaller bodies
        Position position =
            records
                .causeOf(e)
                .filter(any -> suspect)
                .flatMap(Damaged::position)
                .orElseThrow(() -> e);
        leaveOut(position);
        after = position.sequence();
        continue;
      }
      for (DeadLetter letter : page.items()) {
        Position position = letter.message().position();
        if (suspect && !records.hasIntactBody(position)) {
          leaveOut(position);
        } else if (!visitor.visit(letter)) {
          return;
        }
        after = position.sequence();
      }
      more = page.more();
    }
  }

  /** Describes each damaged record that was left out so far. */
  public List<String> leftOut() {
    return unreadable.stream().map(store.damagedRecords()::describe).distinct().toList();
  }

  private Optional<Bytes> leaveOutJob(Exception failure) {
    Optional<Damaged> job = store.damagedRecords().causeOf(failure);
    job.ifPresent(unreadable::add);
    return job.flatMap(Damaged::item);
  }

  /** The name {@code topic://a} also stands for the broker's log of that topic. */
  private static List<String> namesOf(Address address) {
    return address.kind() == Kind.LOG && address.name().startsWith("topic://")
        ? List.of(address.toString(), address.name())
        : List.of(address.toString());
  }

  /** A bare name matches every kind. */
  private boolean isNamed(String address) {
    return names.stream().anyMatch(name -> name.matches(address));
  }

  private boolean includes(Address address) {
    return names.isEmpty() || namesOf(address).stream().anyMatch(this::isNamed);
  }

  /** Whether it comes from an archive, where a JMS topic has messages but no subscriptions. */
  public boolean isSelection() {
    return selection.isPresent();
  }

  /** Fixed for an edit, so that an import or a resend recognises a second export of it. */
  public Instant exportedAt() {
    return selection
        .filter(SelectedMessages::isOfEdit)
        .map(edit -> edit.range().lastTime())
        .orElseGet(Instant::now);
  }

  /** The subscriptions from which the selected edit took a topic's message; otherwise none. */
  public List<Bytes> pendingFor(Position position) {
    return selection.map(it -> it.subscriptionsOf(position)).orElse(List.of());
  }

  /** The id that the store's backups and archives have too. */
  public UUID storeId() {
    byte[] key = Keys.store(FormatRecord.NAME);
    return FormatRecord.fromBytes(key, engine.get(key).orElseThrow()).storeId();
  }

  public MessageStore store() {
    return store;
  }

  /** Whether a destination has delayed jobs, or messages that wait for a retry. */
  public boolean hasDelays(DestinationInfo info) {
    return info.delayedCount() > 0 || store.delays().retryCount(info.destination()) > 0;
  }

  public JmsCodec newCodec() {
    return new JmsCodec(offline);
  }

  public List<DestinationInfo> destinations() {
    return store.destinations().stream()
        .filter(info -> includes(Address.of(info.destination())))
        .toList();
  }

  public List<TopicInfo> logTopics() {
    return store.topics().list().stream()
        .filter(info -> includes(new Address(Kind.LOG, info.name())))
        .toList();
  }

  public List<CollectionInfo> collections() {
    return store.collections().list().stream()
        .filter(info -> !ToolCollections.contains(info.name()))
        .filter(info -> includes(new Address(Kind.COLLECTION, info.name())))
        .toList();
  }

  /** Receives a scheduled job, and its message unless the payload is something else. */
  public interface JobVisitor {
    void visit(String scheduler, OfflineJobs.Job job, Optional<JmsMessage> message)
        throws IOException;
  }

  /** Visits the jobs that send to an exported destination. */
  public void forEachJob(JobVisitor visitor) throws IOException {
    forEachJob(any -> true, visitor);
  }

  /** The same for those that are {@code wanted}. */
  public void forEachJob(Predicate<JobEntry> wanted, JobVisitor visitor) throws IOException {
    forEachJob(wanted, visitor, true);
  }

  private void forEachJob(Predicate<JobEntry> wanted, JobVisitor visitor, boolean warn)
      throws IOException {
    JmsCodec codec = newCodec();
    for (CollectionInfo collection : store.collections().list()) {
      Optional<String> scheduler = BrokerCollections.schedulerOf(collection.name());
      if (scheduler.isEmpty()) {
        continue;
      }
      offline
          .openJobs(scheduler.get())
          .forEach(
              job -> includes(job, codec) && wanted.test(job),
              this::leaveOutJob,
              (job, sent) -> {
                if (sent && warn) {
                  totals.warn(
                      "The broker stopped while job "
                          + job.id()
                          + " was firing, so its message may be delivered twice.");
                }
                visitor.visit(scheduler.get(), job, codec.decodeJob(job.payload()));
              });
    }
  }

  private boolean includes(JobEntry job, JmsCodec codec) {
    return names.isEmpty()
        || codec
            .decodeJob(job.payload())
            .filter(jms -> jms.destinations().map(JmsNames::of).anyMatch(this::isNamed))
            .isPresent();
  }

  @Override
  public void close() {
    try (engine) {
      store.close();
    }
  }
}
