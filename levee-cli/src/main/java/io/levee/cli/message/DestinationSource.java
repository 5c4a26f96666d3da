package io.levee.cli.message;

import io.levee.cli.admin.BranchPages;
import io.levee.cli.admin.StoreFigures;
import io.levee.leveldb.edit.Subject;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DtxStore;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A queue, JMS topic, durable subscription or dead-letter channel, in dispatch order. It includes
 * the messages that in-doubt branches hold, which the store's own pages skip.
 */
public final class DestinationSource implements MessageSource {

  private static final int PAGE = 500;
  private static final Pattern IDENTITY = Pattern.compile("(?s)(.+):(\\d{1,18})");

  private final MessageStore store;
  private final DestinationInfo info;
  private final Optional<SubscriptionInfo> subscription;
  private final NavigableMap<Position, BranchId> held = new TreeMap<>();
  private final DestinationJobs.Census census;
  private final long retryCount;
  private final JmsDecoder decoder = JmsDecoder.strict();

  /** The whole destination. */
  public DestinationSource(MessageStore store, DestinationInfo info) {
    this(store, info, Optional.empty(), new DestinationJobs.Census(store, false));
  }

  DestinationSource(
      MessageStore store,
      DestinationInfo info,
      Optional<SubscriptionInfo> subscription,
      DestinationJobs.Census census) {
    this.store = store;
    this.census = census;
    this.info = info;
    this.subscription = subscription;
    this.retryCount = store.delays().retryCount(info.destination());
    findHeld(store.dtx());
  }

  public DestinationInfo info() {
    return info;
  }

  /** The stored name of the subscription, if this is one. */
  public Optional<Bytes> subscription() {
    return subscription.map(SubscriptionInfo::name);
  }

  @Override
  public String name() {
    return subscription
            .map(each -> "subscription " + StoreFigures.readable(each.name()) + " of ")
            .orElse("")
        + info.destination();
  }

  @Override
  public long count() {
    return subscription.map(SubscriptionInfo::pendingCount).orElse(info.messageCount());
  }

  @Override
  public boolean hasGroups() {
    return info.options().lanes() > 1;
  }

  @Override
  public List<FoundMessage> after(Bookmark position) {
    return firstPage(position, this::page);
  }

  @Override
  public Optional<Slice> scan(Bookmark position, Predicate<StoredMessage> candidate) {
    if (isChannel() || !held.isEmpty()) {
      return MessageSource.super.scan(position, candidate);
    }
    return Optional.of(firstPage(position, request -> stored(request).items()))
        .filter(page -> !page.isEmpty())
        .map(page ->
            new Slice(
                page.stream().filter(candidate).map(this::found).toList(),
                page.size(),
                bookmark(page.getLast().position())));
  }

  /** Reads from the first lane that has messages after {@code position}. */
  private <T> List<T> firstPage(Bookmark position, Function<PageRequest, List<T>> reader) {
    long sequence = position.number();
    for (long lane = Math.max(0, position.group()); lane < info.options().lanes(); lane++) {
      List<T> page = reader.apply(PageRequest.after(sequence, PAGE).inLane((int) lane));
      if (!page.isEmpty()) {
        return page;
      }
      sequence = 0;
    }
    return List.of();
  }

  private List<FoundMessage> page(PageRequest request) {
    Page<FoundMessage> free = freePage(request);
    if (held.isEmpty()) {
      return free.items();
    }
    NavigableMap<Bookmark, FoundMessage> merged = new TreeMap<>();
    free.items().forEach(message -> merged.put(message.position(), message));
    long last = free.more() && !merged.isEmpty() ? merged.lastKey().number() : Long.MAX_VALUE;
    Position from = new Position(info.id(), request.lane(), request.afterSequence() + 1);
    Position through = new Position(info.id(), request.lane(), last);
    held.subMap(from, true, through, true).keySet().stream()
        .flatMap(position -> store.read(position).stream())
        .limit(PAGE)
        .map(this::found)
        .forEach(message -> merged.put(message.position(), message));
    return merged.values().stream().limit(PAGE).toList();
  }

  private Page<FoundMessage> freePage(PageRequest request) {
    Destination destination = info.destination();
    if (isChannel()) {
      Page<DeadLetter> letters =
          store.deadLetters().list(destination.name(), request.afterSequence(), request.limit());
      return new Page<>(letters.items().stream().map(this::found).toList(), letters.more());
    }
    Page<StoredMessage> page = stored(request);
    return new Page<>(page.items().stream().map(this::found).toList(), page.more());
  }

  private Page<StoredMessage> stored(PageRequest request) {
    return subscription
        .map(each -> store.subscriptions().browse(info.destination(), each.name(), request))
        .orElseGet(() -> store.browse(info.destination(), request));
  }

  private Bookmark bookmark(Position at) {
    return new Bookmark(hasGroups() ? at.lane() : Bookmark.NO_GROUP, at.sequence());
  }

  private boolean isChannel() {
    return info.destination().kind() == Destination.Kind.DEAD_LETTER_CHANNEL;
  }

  @Override
  public Optional<FoundMessage> lookUp(String id) {
    return identity(id)
        .flatMap(identity -> store.locate(info.destination(), identity))
        .flatMap(at ->
            page(PageRequest.after(at.sequence() - 1, 1).inLane(at.lane())).stream().findFirst())
        .filter(message -> message.id().equals(Optional.of(id)));
  }

  @Override
  public Optional<MessageSource> delayed() {
    return isQueue() ? Optional.of(new DelayedJobSource(store.delays(), info)) : Optional.empty();
  }

  @Override
  public Optional<DestinationJobs> jobs() {
    return isChannel() || subscription.isPresent()
        ? Optional.empty()
        : census.jobsOf(info.destination().toString());
  }

  @Override
  public Optional<MessageSource> retries() {
    return isQueue() ? Optional.of(new RetrySource(this, retryCount)) : Optional.empty();
  }

  private boolean isQueue() {
    return info.destination().kind() == Destination.Kind.QUEUE;
  }

  @Override
  public Optional<Subject> whole() {
    return subscription.isEmpty() && store.dtx().needing(info.destination()).isEmpty()
        ? Optional.of(new Subject.Whole(info.destination(), info.id()))
        : Optional.empty();
  }

  public FoundMessage found(DeadLetter letter) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(FoundMessage.ORIGIN, letter.origin());
    fields.put("reason", letter.reason());
    fields.put("deadLetteredAt", Instant.ofEpochMilli(letter.deadLetteredAtMillis()));
    return found(letter.message(), fields);
  }

  public FoundMessage found(StoredMessage message) {
    return found(message, new LinkedHashMap<>());
  }

  private FoundMessage found(StoredMessage message, Map<String, Object> fields) {
    Position at = message.position();
    RawBody body = RawBody.of(store, message);
    Optional<JmsMessage> jms = decoder.decode(message.header(), body);
    fields.put("storedAt", Instant.ofEpochMilli(message.storedAtMillis()));
    OptionalLong retryAt = retryCount == 0 ? OptionalLong.empty() : store.delays().retryDueAt(at);
    retryAt.ifPresent(millis -> fields.put("retryAt", Instant.ofEpochMilli(millis)));
    if (jms.isEmpty()) {
      if (message.expiresAtMillis() != 0) {
        fields.put("expiresAt", Instant.ofEpochMilli(message.expiresAtMillis()));
      }
      fields.put("redeliveries", message.redeliveries());
      fields.put("header", message.header());
    }
    return new FoundMessage(
        bookmark(at),
        FoundMessage.idOf(jms).or(() -> message.identity().map(DestinationSource::text)),
        fields,
        body,
        jms,
        Optional.of(message),
        Optional.ofNullable(held.get(at)),
        retryAt.isPresent()
            ? Optional.of(new Subject.Retry(info.destination(), at))
            : Optional.empty(),
        Optional.of(
            new Subject.Stored(info.destination(), at, subscription.map(SubscriptionInfo::name))));
  }

  /** Reads what {@link #text} writes. */
  static Optional<MessageIdentity> identity(String id) {
    Matcher parts = IDENTITY.matcher(id);
    return parts.matches()
        ? Optional.of(
            new MessageIdentity(Bytes.utf8(parts.group(1)), Long.parseLong(parts.group(2))))
        : Optional.empty();
  }

  static String text(MessageIdentity identity) {
    return identity.producer().toUtf8() + ":" + identity.sequence();
  }

  /** Finds the messages that in-doubt branches will consume, move or acknowledge. */
  private void findHeld(DtxStore branches) {
    if (branches.needing(info.destination()).isEmpty()) {
      return;
    }
    Optional<Bytes> name = subscription();
    for (BranchPages pages = new BranchPages(branches); pages.hasNext(); ) {
      BranchId branch = pages.next().id();
      BranchPages.forEachOperation(
          branches,
          branch,
          operation -> {
            if (name.isEmpty() || name.equals(operation.subscription())) {
              operation
                  .position()
                  .filter(position -> position.destinationId() == info.id())
                  .ifPresent(position -> held.put(position, branch));
            }
          });
    }
  }

  /**
   * The messages of a queue that wait for a retry, in the order and with the positions of the
   * queue.
   */
  private record RetrySource(MessageSource queue, long count) implements MessageSource {

    @Override
    public String name() {
      return "retry schedule of " + queue.name();
    }

    @Override
    public boolean hasGroups() {
      return queue.hasGroups();
    }

    @Override
    public List<FoundMessage> after(Bookmark position) {
      return count == 0
          ? List.of()
          : waiting(queue.after(position, message -> message.delay().isPresent()).stream())
              .toList();
    }

    @Override
    public Optional<FoundMessage> lookUp(String id) {
      return waiting(queue.lookUp(id).stream()).findAny();
    }

    private static Stream<FoundMessage> waiting(Stream<FoundMessage> messages) {
      return messages
          .filter(message -> message.delay().isPresent())
          .map(FoundMessage::removedOnlyWhileWaiting);
    }
  }
}
