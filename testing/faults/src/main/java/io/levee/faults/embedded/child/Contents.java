package io.levee.faults.embedded.child;

import io.levee.activemq.admin.OfflineJobs;
import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.faults.check.Prefix.Cell;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Child;
import io.levee.store.BranchInfo;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicInfo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteSequence;

/** One complete read of a store whose writers rest. Delayed messages may arrive meanwhile. */
public final class Contents {

  static final String SCHEDULER = "JMS";

  private static final int PAGE = 100;

  private final MessageStore store;
  private final Map<String, Cell> waiting = new LinkedHashMap<>();
  private final List<Cell> queued = new ArrayList<>();
  private final List<Cell> others = new ArrayList<>();
  private final List<Exception> failures = new ArrayList<>();

  /** Whether a message is on its way into its queue. It is in neither until that commit ends. */
  boolean arriving;

  /** Reads all but the queues, which must come after the messages that wait for them. */
  Contents(MessageStore store, Settings settings) {
    this.store = store;
    attempt(this::readBranches);
    if (settings.is(Settings.Setting.BROKER)) {
      attempt(this::readScheduled);
      if (settings.is(Settings.Setting.TOPICS)) {
        attempt(this::readTopics);
      }
      return;
    }
    attempt(
        () -> store.collections().list().forEach(info -> attempt(() -> readItems(info.name()))));
    if (!settings.is(Settings.Setting.FORMAT_1)) {
      attempt(() -> store.destinations().forEach(info -> attempt(() -> readJobs(info))));
    }
  }

  /** For a store other than Levee, whose front end adds the queues. */
  Contents() {
    store = null;
  }

  /** Reads a store that no front end has open. */
  public static List<Cell> of(MessageStore store, Settings settings) throws Exception {
    Contents contents = new Contents(store, settings);
    contents.readQueues(settings.is(Settings.Setting.BROKER));
    contents.requireComplete();
    return contents.cells();
  }

  /** Continues after a refusal, because what follows may still have wrong bytes. */
  void attempt(Child.Task part) {
    try {
      part.run();
    } catch (Exception e) {
      failures.add(e);
    }
  }

  /** Throws the first failure, unless a later one is no refusal of the store. */
  void requireComplete() throws Exception {
    if (!failures.isEmpty()) {
      throw failures.stream().filter(e -> !isRefusal(e)).findFirst().orElse(failures.get(0));
    }
  }

  boolean wasRefused() {
    return failures.stream().anyMatch(Contents::isRefusal);
  }

  static boolean isRefusal(Exception failure) {
    return List.of("CORRUPT", "STORE_FAILED", "TAKEN_OVER").contains(Output.code(failure));
  }

  List<Cell> cells() {
    Map<String, Cell> stillWaiting = new LinkedHashMap<>(waiting);
    queued.forEach(cell -> stillWaiting.remove(cell.name(), cell));
    return Stream.of(queued, stillWaiting.values(), others).flatMap(Collection::stream).toList();
  }

  /** Returns the messages that can be received. */
  List<Cell> queued() {
    return queued;
  }

  private void readBranches() {
    for (BranchInfo branch : store.dtx().list(0, 100_000).items()) {
      String name = Names.findBranch(branch.id().globalId().toArray()).orElse("xid" + branch.id());
      others.add(new Cell(name, Names.BRANCH + branch.state()));
    }
  }

  private void readItems(String collection) {
    ItemRequest request = ItemRequest.first(PAGE);
    Page<Item> page;
    do {
      page = store.collections().browse(collection, request);
      for (Item item : page.items()) {
        byte[] key = item.key().toArray();
        String name = Names.find(key).orElseGet(() -> foreign(collection, key));
        others.add(Names.cell(word(collection), name, item.value().toArray()));
        request = request.after(item.key());
      }
    } while (page.more());
  }

  private void readJobs(DestinationInfo info) throws IOException {
    Destination queue = info.destination();
    DelayedJob.Key last = new DelayedJob.Key(0, 0);
    long expected = waiting.size() + info.delayedCount();
    for (boolean more = info.delayedCount() > 0; more; ) {
      Page<DelayedJob> page = store.delays().jobsAfter(queue, last, PAGE);
      for (DelayedJob job : page.items()) {
        last = job.key();
        try {
          Optional<InputStream> body = store.delays().openBody(queue, last);
          if (body.isPresent()) {
            String name = Names.find(job.header().toArray()).orElse("job" + last.number());
            addWaiting(Names.cell(word(queue.name()), name, readAll(body.get())));
          }
        } catch (IOException e) {
          if (store.delays().openBody(queue, last).isPresent()) {
            throw e; // otherwise it has just joined its queue
          }
        }
      }
      more = page.more();
    }
    arriving |= waiting.size() < expected;
  }

  private void readScheduled() throws IOException {
    if (store.collections().find(BrokerCollections.jobsOf(SCHEDULER)).isEmpty()) {
      return;
    }
    OpenWireFormat format = new OpenWireFormat();
    format.setVersion(CommandTypes.PROTOCOL_STORE_VERSION);
    OfflineJobs.Visitor visitor =
        (job, sent) -> {
          arriving |= sent;
          if (!sent) {
            var message =
                (ActiveMQBytesMessage) format.unmarshal(new ByteSequence(job.payload().toArray()));
            addWaiting(BrokerFrontEnd.cell(message.getDestination().getPhysicalName(), message));
          }
        };
    new OfflineStore(store).openJobs(SCHEDULER).forEach(visitor);
  }

  /** The messages that wait for a subscription are read with the queues. */
  private void readTopics() {
    for (DestinationInfo info : store.destinations()) {
      Destination topic = info.destination();
      if (topic.kind() == Destination.Kind.TOPIC) {
        for (SubscriptionInfo each : store.subscriptions().list(topic)) {
          others.add(Names.subscription(topic.name(), JmsSubscriptions.readable(each.name())));
        }
      }
    }
    for (TopicInfo log : store.topics().list()) {
      for (var each : store.topics().get(log.name()).read(Seek.beginning(), PAGE).messages()) {
        String name = Names.find(each.message().headers().get("jms").toArray()).orElse("unmarked");
        others.add(Names.cell(IdleClient.LOG_TOPIC, name, each.message().value().toArray()));
      }
    }
  }

  private void addWaiting(Cell cell) {
    if (waiting.put(cell.name(), cell) != null) {
      others.add(cell); // so that the check finds it twice
    }
  }

  void readQueues(boolean broker) {
    attempt(() -> {
      for (DestinationInfo info : store.destinations()) {
        for (int lane = 0; lane < info.options().lanes(); lane++) {
          int current = lane;
          attempt(() -> readLane(info.destination(), current, broker));
        }
      }
    });
  }

  private void readLane(Destination queue, int lane, boolean broker) {
    long after = 0;
    Page<StoredMessage> page;
    do {
      page = store.browse(queue, PageRequest.after(after, PAGE).inLane(lane));
      for (StoredMessage message : page.items()) {
        attempt(() ->
            add(
                broker ? jmsCell(queue, message) : cell(store, queue, message),
                message.storedAtMillis()));
        after = message.position().sequence();
      }
    } while (page.more());
  }

  private Cell jmsCell(Destination queue, StoredMessage stored) throws IOException {
    var message = new OfflineStore(store).newMessageCodec().toJms(stored).orElseThrow();
    return BrokerFrontEnd.cell(queue.name(), (ActiveMQBytesMessage) message);
  }

  /** Adds a message that was in its queue at a time. */
  void add(Cell message, long millis) {
    queued.add(message);
    requireDue(message, millis);
  }

  static void requireDue(Cell message, long millis) {
    if (millis < Names.dueMillis(message.name())) {
      throw Finding.EARLY.failure(message + " was in its queue at " + millis);
    }
  }

  static Cell cell(MessageStore store, Destination queue, StoredMessage message)
      throws IOException {
    byte[] header = message.header().toArray();
    Position at = message.position();
    String name =
        Names.find(header)
            .orElseGet(
                () -> foreign(queue.toString(), header) + "-" + at.lane() + "-" + at.sequence());
    byte[] body =
        message.body().isPresent()
            ? message.body().get().toArray()
            : readAll(store.openBody(at).orElseGet(InputStream::nullInputStream));
    return Names.cell(word(queue.name()), name, body);
  }

  private static byte[] readAll(InputStream body) throws IOException {
    try (body) {
      return body.readAllBytes();
    }
  }

  /** Recorded stores have arbitrary names and keys, which must fit into one word of an entry. */
  private static String foreign(String container, byte[] key) {
    return Names.digest(container.getBytes(StandardCharsets.UTF_8)) + "-" + Names.digest(key);
  }

  private static String word(String container) {
    return container.replaceAll("[^\\w.+-]", "_");
  }
}
