package io.levee.cli.message;

import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.RawProperties;
import io.levee.cli.console.Plural;
import io.levee.cli.option.TimeRange;
import io.levee.store.ProgressListener;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.activemq.command.Message;

/**
 * Applies a {@link Selection}'s filters in one pass. A message that they cannot judge is not chosen
 * and stops nothing; the caller must report it. Not thread-safe.
 */
public final class Search {

  /** Receives the chosen messages in the order of their source. */
  public interface Visitor {
    /** Returns whether to continue. */
    boolean visit(FoundMessage message) throws IOException;
  }

  private static final int MAX_NAMED = 20;

  private final TimeRange times;
  private final Optional<Selector> selector;
  private final Optional<BodySearch> body;
  private final Set<String> missing;
  private final Map<String, Long> undecided = new LinkedHashMap<>();

  /** An ID that a message of the source has. There it names none of that message's copies. */
  private record OwnId(String source, String id) {}

  private final Set<OwnId> ownIds = new HashSet<>();

  /** Empty if any ID will do. */
  private Set<String> wanted;

  Search(List<String> ids, TimeRange times, Optional<Selector> selector, List<String> texts) {
    this.times = times;
    this.selector = selector;
    this.body = texts.isEmpty() ? Optional.empty() : Optional.of(new BodySearch(texts));
    this.missing = new LinkedHashSet<>(ids);
    this.wanted = Set.copyOf(ids);
  }

  /** Whether IDs were given. */
  public boolean hasIds() {
    return !wanted.isEmpty();
  }

  /** Call before {@link #accepts} sees a message of {@code source}. */
  public void findOwnIds(MessageSource source) {
    wanted.stream()
        .filter(id -> source.lookUp(id).isPresent())
        .forEach(id -> noteOwnId(source.name(), id));
  }

  /** The same for one message of a source that has no index. */
  public void noteOwnId(String source, String id) {
    if (wanted.contains(id)) {
      ownIds.add(new OwnId(source, id));
    }
  }

  /** Prepares for reading the same messages again. */
  public void restart() {
    missing.addAll(wanted);
    undecided.clear();
  }

  /** False if {@code message} need not be decoded. An ID must be found even if it is not chosen. */
  public boolean mayAccept(StoredMessage message) {
    return body.isEmpty() || !wanted.isEmpty() || body.get().mayMatch(message);
  }

  /** The IDs that no message had; none after {@link #stop}. */
  public Set<String> missing() {
    return Collections.unmodifiableSet(missing);
  }

  /** The IDs that none of the {@code searches}, each of another source, has found. */
  public static Set<String> missingInAll(List<Search> searches) {
    Set<String> missing = new LinkedHashSet<>(searches.getFirst().missing);
    searches.forEach(search -> missing.retainAll(search.missing));
    return missing;
  }

  /** Ends the pass before the last message, so that no ID can be called missing. */
  public void stop() {
    missing.clear();
  }

  /** How many messages the filters could not judge, by reason. */
  public Map<String, Long> undecided() {
    return Collections.unmodifiableMap(undecided);
  }

  /** A line for each entry of {@link #undecided}. */
  public List<String> warnings() {
    return undecided.entrySet().stream()
        .map(it -> "Skipped %s: %s.".formatted(Plural.of(it.getValue(), "message"), it.getKey()))
        .toList();
  }

  /**
   * Visits the chosen messages after {@code start}, part by part. An ID belongs to the first part
   * that has it.
   */
  public void forEach(
      List<MessageSource> parts, Bookmark start, ProgressListener progress, Visitor visitor)
      throws IOException {
    Optional<List<FoundMessage>> indexed = lookUpAll(parts);
    if (indexed.isPresent()) {
      stop();
      for (FoundMessage message : indexed.get()) {
        if (!offer(parts.get(0).name(), message, start, visitor)) {
          return;
        }
      }
      return;
    }
    for (MessageSource part : parts) {
      if (!wanted.isEmpty() && missing.isEmpty()) {
        return;
      }
      wanted = Set.copyOf(missing);
      if (!scan(part, start, progress, visitor)) {
        stop();
        return;
      }
    }
  }

  private Optional<List<FoundMessage>> lookUpAll(List<MessageSource> parts) {
    Set<String> left = new LinkedHashSet<>(missing);
    List<FoundMessage> all = new ArrayList<>();
    for (MessageSource part : parts) {
      SortedMap<Bookmark, FoundMessage> found = new TreeMap<>();
      for (String id : List.copyOf(left)) {
        Optional<FoundMessage> message = part.lookUp(id).or(() -> atPosition(part, id));
        if (message.isPresent()) {
          found.put(message.get().position(), message.get());
          left.remove(id);
          noteOwnId(part.name(), id);
        }
      }
      all.addAll(found.values());
    }
    return wanted.isEmpty() || !left.isEmpty() ? Optional.empty() : Optional.of(all);
  }

  private static Optional<FoundMessage> atPosition(MessageSource source, String id) {
    return Bookmark.parse(id)
        .filter(at -> at.number() > 0)
        .flatMap(at ->
            source.after(new Bookmark(at.group(), at.number() - 1)).stream()
                .findFirst()
                .filter(message -> message.position().equals(at)));
  }

  /** Returns whether to continue. */
  private boolean scan(
      MessageSource source, Bookmark start, ProgressListener progress, Visitor visitor)
      throws IOException {
    String name = source.name();
    long total = source.count();
    long scanned = 0;
    // An ID on an earlier page is not missing.
    Optional<MessageSource.Slice> page =
        source.scan(wanted.isEmpty() ? start : Bookmark.START, this::mayAccept);
    while (page.isPresent()) {
      for (FoundMessage message : page.get().candidates()) {
        if (!offer(name, message, start, visitor)) {
          return false;
        }
      }
      scanned += page.get().read();
      progress.progress("Scanning " + name, scanned, total);
      page = source.scan(page.get().last(), this::mayAccept);
    }
    return true;
  }

  /** Returns whether to continue. */
  private boolean offer(String source, FoundMessage message, Bookmark start, Visitor visitor)
      throws IOException {
    return !accepts(source, message)
        || message.position().compareTo(start) <= 0
        || visitor.visit(message);
  }

  private boolean isNamed(String source, FoundMessage message) throws IOException {
    if (wanted.isEmpty()) {
      return true;
    }
    List<String> names = new ArrayList<>();
    if (message.position().number() > 0) {
      names.add(message.position().toString());
    }
    // An application's own ID such as "7" must not select a second message beside position 7.
    message.id().filter(id -> Bookmark.parse(id).isEmpty()).ifPresent(names::add);
    if (message.fields().get(FoundMessage.JOB_ID) instanceof String job) {
      names.add(job);
    }
    producersId(message)
        .filter(id -> !ownIds.contains(new OwnId(source, id)))
        .ifPresent(names::add);
    names.retainAll(wanted);
    names.forEach(missing::remove);
    return !names.isEmpty();
  }

  /** Present for a copy that has an ID of its own. */
  private static Optional<String> producersId(FoundMessage message) throws IOException {
    Message jms = message.jms().map(JmsMessage::headers).orElse(null);
    return jms != null && MessageCopies.isTagged(jms.getMessageId())
        ? Optional.ofNullable(RawProperties.get(jms, MessageCopies.COPY_OF))
        : Optional.empty();
  }

  /**
   * Whether {@code message}, which is in {@code source}, passes the filters, the cheapest first.
   */
  public boolean accepts(String source, FoundMessage message) {
    try {
      if (message.isUnreadable()) {
        throw new IOException("it is damaged; run 'levee check'");
      }
      return isNamed(source, message)
          && (!times.filters() || times.includes(arrival(message)))
          && (selector.isEmpty() || selector.get().matches(message))
          && (body.isEmpty() || body.get().matches(message));
    } catch (IOException e) {
      String name =
          message.position().number() > 0 ? message.position().toString() : message.id().orElse("");
      undecided.merge(
          undecided.size() < MAX_NAMED
              ? "cannot tell whether %s in %s matches, because %s"
                  .formatted(name, source, e.getMessage())
              : "cannot tell whether they match either",
          1L,
          Long::sum);
      return false;
    }
  }

  private static Instant arrival(FoundMessage message) throws IOException {
    for (String field : FoundMessage.ARRIVAL) {
      if (message.fields().get(field) instanceof Instant time) {
        return time;
      }
    }
    throw new IOException("its time of arrival is not recorded");
  }
}
