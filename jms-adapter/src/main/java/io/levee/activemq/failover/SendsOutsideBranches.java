package io.levee.activemq.failover;

import jakarta.jms.IllegalStateException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.TransactionId;

/**
 * Refuses a send that has escaped its XA branch, as when the work outlasts a timeout.
 *
 * <p>The client rejects a send outside a branch, except between a branch's end and its outcome.
 * Then it sends the message without a transaction, and the retry of the work duplicates it.
 *
 * <p>Some sessions may send outside branches, and the broker is not told which. So it refuses a
 * send only while a branch of the same session is open and old enough to have timed out. It spares
 * a session that has sent outside a branch when none was slow, and a send whose caller would not
 * see the error. The strict mode also refuses sends that can have escaped from any branch of the
 * connection.
 */
public final class SendsOutsideBranches {

  /** A timeout lasts a second or more, and a resource is enlisted after it has started. */
  private static final Duration FAST_BRANCH = Duration.ofMillis(500);

  /** Covers a send that passed the client's check just before the rollback was confirmed. */
  private static final Duration IN_TRANSIT = Duration.ofSeconds(1);

  private final Clients clients;
  private final BooleanSupplier strict;

  public SendsOutsideBranches(Clients clients, BooleanSupplier strict) {
    this.clients = clients;
    this.strict = strict;
  }

  /** Checks a message that {@code session} sends without a transaction. */
  public void check(Client client, SessionId session, Message message)
      throws IllegalStateException {
    if (client.sessionsOutsideBranches.contains(session)) {
      return;
    }
    if (!mayHaveEscaped(client, session)) {
      client.sessionsOutsideBranches.add(session);
    } else if (message.isResponseRequired()
        && (strict.getAsBoolean() || isInSlowBranch(client, session))) {
      throw new IllegalStateException(
          ("Session %s sent a message outside its XA transaction, which may have timed out."
                  + " The message was not stored. Enlist the session, or use another one.")
              .formatted(session));
    }
  }

  /** A branch that a failover interrupted may never get an outcome, although its work is over. */
  private boolean isInSlowBranch(Client client, SessionId session) {
    TransactionId latest = client.latestBranches.get(session);
    boolean isOnlySession = latest != null && client.sessionCount() == 1;
    return client.parts().stream()
        .filter(part -> part.id.equals(latest) || (isOnlySession && part.id.isXATransaction()))
        .anyMatch(part -> !part.mayBeReplay && isSlow(part));
  }

  public void rolledBack(List<TransactionPart> parts) {
    for (TransactionPart part : parts) {
      if (part.id.isXATransaction() && isSlow(part)) {
        part.client.slowRollback = clients.now();
      }
    }
  }

  private boolean mayHaveEscaped(Client client, SessionId session) {
    boolean justRolledBack = clients.isWithin(IN_TRANSIT, client.slowRollback);
    Stream<TransactionPart> open =
        client.parts().stream().filter(part -> part.id.isXATransaction());
    if (client.latestBranches.containsKey(session)) {
      return justRolledBack || open.anyMatch(this::isSlow);
    }
    // The session's XA work can predate a reconnect. A replayed branch then times out at once.
    return client.reconnected
        && (justRolledBack
            || (clients.isWithin(IN_TRANSIT, client.firstBranch) && open.findAny().isPresent()));
  }

  /** The age of a replayed branch is unknown. */
  private boolean isSlow(TransactionPart part) {
    return part.mayBeReplay || !clients.isWithin(FAST_BRANCH, part.since);
  }
}
