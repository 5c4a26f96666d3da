package io.levee.faults.shared;

import io.levee.faults.embedded.child.Settings;
import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.embedded.child.StoreChild.Reply;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * One start of the store. It waits for the lock, reads everything, and then works until its store
 * stops. Its queries never wait for the child, which may be suspended or blocked on its mount.
 */
final class Owner implements AutoCloseable {
  private static final long POLL_NANOS = 500_000_000;

  final StoreChild child;

  /** The name of its first read, and its own. */
  final String read;

  private final Queue<String> unanswered = new ArrayDeque<>();
  private Optional<String> refusal = Optional.empty();
  private boolean opened;
  private long lastPoll = System.nanoTime();

  Owner(StoreChild child, String read, Path home, Settings settings) {
    this.child = child;
    this.read = read;
    submit("open", home, settings);
    submit("read", read);
  }

  /** Sets the pause between two transactions of each writer. */
  void pace(long millis) {
    submit("run", millis);
  }

  /** Stops the writers until the next {@link #pace}. */
  void stopWriters() {
    submit("pause");
  }

  private void submit(Object... words) {
    refusal = refusal(); // the child forgets it at each new pace
    unanswered.add(words[0].toString());
    child.submit(words);
  }

  /** Closes a store that has stopped itself, as its application would. */
  private void advance() throws InterruptedException {
    while (!unanswered.isEmpty() && child.hasReplied()) {
      Reply reply = child.reply(Run.LIMIT);
      String command = unanswered.remove();
      if (!reply.isDone() || command.equals("close")) {
        refusal = refusal().or(() -> Optional.of(command + ": " + reply.text()));
        child.close();
      } else if (command.equals("read")) {
        opened = true;
      } else if (command.equals("stopped") && Boolean.parseBoolean(reply.text())) {
        submit("close");
      }
    }
    if (unanswered.isEmpty()
        && refusal().isPresent()
        && System.nanoTime() - lastPoll > POLL_NANOS
        && !child.process().hasEnded()) {
      lastPoll = System.nanoTime();
      submit("stopped");
    }
  }

  boolean hasOpened() throws InterruptedException {
    advance();
    return opened;
  }

  boolean hasEnded() throws InterruptedException {
    advance();
    return child.process().hasEnded();
  }

  boolean hasTriedLock() throws InterruptedException {
    return child.hasLogged(StoreChild.STANDBY) || hasOpened() || hasEnded();
  }

  /** Returns whether the JVM died of a signal such as SIGBUS. */
  boolean hasCrashed() {
    return child.hasLogged("A fatal error has been detected");
  }

  /** Returns its first failure ever. */
  Optional<String> refusal() {
    return refusal.or(child::failure);
  }

  long commits() {
    return child.confirmations();
  }

  /** Throws unless {@code condition} holds for this owner, which is the rightful one. */
  void require(boolean condition, String otherwise) {
    if (!condition) {
      boolean ended = child.process().hasEnded();
      Finding finding =
          refusal().isPresent() ? Finding.FAILED : ended ? Finding.CRASHED : Finding.STALLED;
      throw finding.failure(
          "%s %s and %s%s"
              .formatted(
                  this,
                  otherwise,
                  ended ? "has ended" : "still runs",
                  refusal().map(text -> ": " + text).orElse("")));
    }
  }

  /** Sends SIGKILL. The history is complete afterwards. */
  @Override
  public void close() {
    child.close();
  }

  @Override
  public String toString() {
    return "owner-" + read;
  }
}
