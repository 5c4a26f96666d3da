package io.levee.faults.embedded.child;

import io.levee.faults.harness.Run;
import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.system.Child;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The campaign's side of a {@link StoreMain}. The child's entries reach the history through its
 * output, so it needs no access to that file.
 */
public final class StoreChild implements AutoCloseable {

  /** Makes the child print with writev, so that errors injected at write miss its output. */
  public static final String WRITEV_PROPERTY = "levee.faults.writev";

  /** What a child logs while it waits for the lock. They are ActiveMQ's words. */
  public static final String STANDBY = "in slave mode waiting";

  /** Makes the child's log readable for this class. */
  public static final List<String> JVM_OPTIONS =
      List.of(
          "-Dorg.slf4j.simpleLogger.showThreadName=false",
          "-Dorg.slf4j.simpleLogger.showDateTime=false",
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
          "-Dorg.slf4j.simpleLogger.log.org.apache.activemq=error",
          "-Dorg.slf4j.simpleLogger.log.org.apache.activemq.store.SharedFileLocker=info");

  /** How a command has ended. */
  public enum Status {
    DONE,
    FAILED,
    DIED
  }

  /**
   * The answer to one command.
   *
   * @param text the result, or the store's error code and the message
   * @param warnings what Levee has logged meanwhile, without the numbers
   */
  public record Reply(Status status, String text, Set<String> warnings) {

    public boolean isDone() {
      return status == Status.DONE;
    }

    /** Throws unless the command has succeeded. */
    public Reply require(String operation) {
      requireAlive(operation);
      Finding.FAILED.unless(isDone(), operation + ": " + text);
      return this;
    }

    /** Throws if the process has ended. */
    public Reply requireAlive(String operation) {
      Finding.CRASHED.unless(status != Status.DIED, operation + ": " + text);
      return this;
    }

    /** Throws unless a read has succeeded, or has failed with a code for a bad disk. */
    public Reply requireDoneOrDamaged() {
      requireAlive("a read of a bad disk");
      Finding.FAILED.unless(isDone() || text.matches("(CORRUPT|STORE_FAILED) .*"), text);
      return this;
    }

    /** Returns whether it has failed, but not with an exception of the store. */
    public boolean isForeignFailure() {
      return status == Status.FAILED && text.startsWith(Output.OTHER);
    }

    public List<String> words() {
      return List.of(text.split(" ", -1));
    }
  }

  private static final Pattern WARNING = Pattern.compile("(WARN|ERROR) io\\.levee.*");
  private static final Set<String> PROMPT = Set.of("open", "read", "close");

  private final Child process;
  private final AtomicLong confirmations = new AtomicLong();
  private final AtomicInteger replies = new AtomicInteger();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private volatile History history;
  private volatile Optional<String> failure = Optional.empty();
  private volatile boolean stopped;
  private volatile Duration promptLimit = Run.LIMIT;
  private int commands;

  /** {@code launcher} starts {@link StoreMain} with {@link #JVM_OPTIONS}. */
  public StoreChild(Launcher launcher, History history, Path logFile) throws IOException {
    this.history = history;
    process = new Child(launcher, logFile, this::listen);
  }

  /** Hands a child that has no open store to another series. */
  public void assign(History other, Path logFile) {
    history = other;
    process.logTo(logFile);
    log.clear();
  }

  private boolean listen(String line) {
    int at = line.indexOf(Output.ENTRY); // a crashing JVM prints its report in parts of lines
    if (at >= 0) {
      Entry entry = Entry.parse(line.substring(at + Output.ENTRY.length()));
      history.write(entry);
      confirmations.addAndGet(entry.event() == Event.COMMITTED ? 1 : 0);
      log.addAll(at > 0 ? List.of(line.substring(0, at)) : List.of());
      return true;
    }
    if (line.startsWith(Output.REFUSED) || line.startsWith(Output.STOPPED)) {
      failure = failure.or(() -> Optional.of(line.substring(line.indexOf(' ') + 1)));
      stopped = line.startsWith(Output.STOPPED) || stopped;
    } else if (line.startsWith(Output.DONE) || line.startsWith(Output.FAILED)) {
      replies.incrementAndGet();
    } else if (!line.startsWith("\t")) {
      log.add(line);
    }
    return false;
  }

  /** Sends a command without waiting for its {@link #reply}. */
  public void submit(Object... words) {
    if (words[0].equals("read")) { // it gives the child new writers
      stopped = false;
    }
    if (words[0].equals("read") || words[0].equals("run")) {
      failure = Optional.empty();
    }
    commands++;
    process.send(Stream.of(words).map(String::valueOf).collect(Collectors.joining("\t")));
  }

  /** Returns whether each command has a reply, or the process has ended. */
  public boolean hasReplied() {
    return replies.get() == commands || process.hasEnded();
  }

  /** Waits for the reply to the oldest command. */
  public Reply reply(Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    Set<String> warnings = new HashSet<>();
    for (Optional<String> next = process.readLine(limit);
        next.isPresent();
        next = process.readLine(limit)) {
      String line = next.get();
      if (line.startsWith(Output.DONE) || line.startsWith(Output.FAILED)) {
        Status status = line.startsWith(Output.DONE) ? Status.DONE : Status.FAILED;
        return new Reply(status, line.substring(line.indexOf(' ') + 1), warnings);
      } else if (WARNING.matcher(line).matches()) {
        warnings.add(line.replaceAll("\\d+", "N"));
      }
      Finding.STALLED.unless(System.nanoTime() < end, process + " only logs, and gives no reply");
    }
    return new Reply(Status.DIED, process + " has ended", warnings);
  }

  /** Sends a command and waits for its reply. */
  public Reply call(Object... words) throws InterruptedException {
    submit(words);
    return PROMPT.contains(words[0].toString()) ? promptReply() : reply(Run.LIMIT);
  }

  /** Waits for the reply to an open, a read or a close. */
  public Reply promptReply() throws InterruptedException {
    return reply(promptLimit);
  }

  /** Shortens the time that an open, a read or a close may take. */
  public void setPromptLimit(Duration limit) {
    promptLimit = limit;
  }

  /** Returns how many transactions and XA phases the process has confirmed. */
  public long confirmations() {
    return confirmations.get();
  }

  /** Returns the first failure of a writer since the last {@code read} or {@code run}. */
  public Optional<String> failure() {
    return failure;
  }

  /** Returns whether a writer has met a failure after which only a {@code read} can go on. */
  public boolean hasStoppedWriter() {
    return stopped;
  }

  /** Returns whether the store or the JVM has printed {@code text}. */
  public boolean hasLogged(String text) {
    return log.stream().anyMatch(line -> line.contains(text));
  }

  public Child process() {
    return process;
  }

  /** Sends SIGKILL. The history is complete afterwards. */
  @Override
  public void close() {
    process.close();
  }
}
