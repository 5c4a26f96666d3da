package io.levee.faults.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import javax.transaction.xa.XAException;

/**
 * Appends to a history file and follows it. Each entry is one unbuffered write, so it survives a
 * kill of its process and does not mix with the entries of other processes. Each query first reads
 * the new entries. Thread-safe.
 */
public final class History implements AutoCloseable {
  /** The client of the entries that the harness writes. */
  public static final String CAMPAIGN = "campaign";

  /**
   * Begins each entry. SIGKILL can cut a write off at a page boundary, and the reader then drops
   * the fragment at the start of the next entry.
   */
  private static final char START = '\t';

  private static final int MAX_TRACE_CHARS = 300;
  private static final Set<Event> OUTCOMES =
      Set.of(Event.COMMITTED, Event.ROLLED_BACK, Event.UNKNOWN);

  private final Path file;

  /** Not channels, which would close when Narayana interrupts a thread that uses them. */
  private final OutputStream out;

  private final InputStream in;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final String process =
      Long.toString(System.nanoTime() & 0xFFFFFFFFFL, Character.MAX_RADIX);
  private final AtomicLong transactions = new AtomicLong();
  private final List<Entry> entries = new ArrayList<>();
  private final List<Entry> findings = new ArrayList<>();
  private final Map<String, Operation> operations = new LinkedHashMap<>();
  private final Map<String, Long> commits = new HashMap<>();

  /** Creates {@code file} if it is missing. */
  public History(Path file) throws IOException {
    this.file = file;
    out = new FileOutputStream(file.toFile(), true);
    in = new FileInputStream(file.toFile());
  }

  /** Returns the path for other processes. */
  public Path file() {
    return file;
  }

  /** Appends an entry with the current time. */
  public void write(String client, String subject, Event event, String detail) {
    write(
        new Entry(
            Instant.now(), client, subject, event, detail.replace('\n', ' ').replace('\r', ' ')));
  }

  /** Appends an entry of a process that cannot reach the file. */
  public void write(Entry entry) {
    try {
      out.write((START + entry.toString().replace(START, ' ') + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
  }

  /** Appends an entry whose detail is a list of items. */
  public void write(String client, String transaction, Event event, Collection<Item> items) {
    write(
        client,
        transaction,
        event,
        items.stream().map(Item::toString).collect(Collectors.joining(" ")));
  }

  /** Writes the first entry of a transaction, and returns a name that no other one has. */
  public String begin(String client, Event event, Collection<Item> items) {
    String transaction = process + "-" + transactions.incrementAndGet();
    write(client, transaction, event, items);
    return transaction;
  }

  /** Records what the client was told. */
  public void end(String client, String transaction, Event outcome) {
    write(client, transaction, outcome, "");
  }

  /** Records items that {@code client} has consumed or read for good, such as in a last drain. */
  public void consumed(String client, Collection<Item> items) {
    end(client, begin(client, Event.RECEIVE, items), Event.COMMITTED);
  }

  public void declare(String queue, Rule rule) {
    write(CAMPAIGN, queue, Event.RULE, rule.name());
  }

  /** Records something for a person to read. */
  public void note(String text) {
    write(CAMPAIGN, Entry.NONE, Event.STEP, text);
  }

  /** Makes the round bad, and lets it go on so that one finding does not hide another. */
  public void report(Finding finding, String detail) {
    write(CAMPAIGN, finding.name(), Event.FINDING, detail);
  }

  /** Reports unless {@code subjects} is empty, and names a few of them. */
  public void report(Finding finding, String context, Collection<?> subjects) {
    if (!subjects.isEmpty()) {
      report(
          finding,
          "%s: %d, such as %s"
              .formatted(context, subjects.size(), subjects.stream().limit(5).toList()));
    }
  }

  /** Returns the entries after the first {@code skipped}. */
  public synchronized List<Entry> entries(int skipped) {
    read();
    return List.copyOf(entries.subList(skipped, entries.size()));
  }

  /** Returns the transactions that sent or received something, in the order of their begin. */
  public synchronized List<Operation> operations() {
    read();
    return List.copyOf(operations.values());
  }

  /** Returns how many of those a client has committed. */
  public synchronized long commits(String client) {
    read();
    return commits.getOrDefault(client, 0L);
  }

  /** Returns the findings, the worst first. */
  public synchronized List<Entry> findings() {
    read();
    return findings.stream()
        .sorted(Comparator.comparing(entry -> Finding.valueOf(entry.subject())))
        .toList();
  }

  /** Returns the queues that have a rule. */
  public Set<String> queues(Rule rule) {
    return entries(0).stream()
        .filter(entry -> entry.event() == Event.RULE && entry.detail().equals(rule.name()))
        .map(Entry::subject)
        .collect(Collectors.toSet());
  }

  /** Returns the entries of all transactions on an item, each after the last fault before it. */
  public List<String> trace(Item item) {
    Set<String> ids =
        operations().stream()
            .filter(each -> each.sends().contains(item) || each.receives().contains(item))
            .map(Operation::id)
            .collect(Collectors.toSet());
    List<Entry> trace = new ArrayList<>();
    Optional<Entry> fault = Optional.empty();
    for (Entry entry : entries(0)) {
      if (entry.event() == Event.FAULT) {
        fault = Optional.of(entry);
      } else if (ids.contains(entry.subject())) {
        fault.ifPresent(trace::add);
        fault = Optional.empty();
        trace.add(entry);
      }
    }
    return trace.stream()
        .map(Entry::toString)
        .map(text -> text.substring(0, Math.min(text.length(), MAX_TRACE_CHARS)))
        .toList();
  }

  private void read() {
    try {
      for (byte next : in.readNBytes(in.available())) {
        if (next == '\n') {
          apply(Entry.parse(line.toString(UTF_8)));
          line.reset();
        } else if (next == START) {
          line.reset();
        } else {
          line.write(next);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read " + file, e);
    }
  }

  private void apply(Entry entry) {
    entries.add(entry);
    Operation known = operations.get(entry.subject());
    if (entry.event() == Event.FINDING) {
      findings.add(entry);
    } else if (entry.event() == Event.SEND || entry.event() == Event.RECEIVE) {
      operations.put(entry.subject(), (known == null ? Operation.begin(entry) : known).with(entry));
    } else if (known != null && OUTCOMES.contains(entry.event())) {
      operations.put(entry.subject(), known.with(entry));
      commits.merge(known.client(), entry.event() == Event.COMMITTED ? 1L : 0, Long::sum);
    }
  }

  /** Describes an exception with its causes and XA error codes. */
  public static String describe(Throwable error) {
    String code = error instanceof XAException xa ? " (XA error " + xa.errorCode + ")" : "";
    return error + code + (error.getCause() == null ? "" : " <- " + describe(error.getCause()));
  }

  @Override
  public void close() throws IOException {
    try (in) {
      out.close();
    }
  }
}
