package io.levee.activemq.failover;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.RemoveInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.state.ConnectionState;
import org.apache.activemq.state.ConsumerState;
import org.apache.activemq.state.SessionState;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportListener;

/**
 * Reads the commands of a {@code failover:} {@link Client}. It listens on the transport, because a
 * broker filter sees neither command numbers, nor the end of a branch, nor a suppressed send.
 *
 * <p>The client numbers its commands consecutively over all its reconnects, and replays them under
 * their first numbers. A lost command therefore leaves a gap. Thread-safe.
 */
final class FailoverClient implements TransportListener {

  /** What a lost connection knew of a transaction: its begin, and the first number to check. */
  record Seen(int begin, int firstUnchecked) {}

  final ReplayFence fence;

  private final TransportConnection connection;
  private final Transport transport;
  private final TransportListener broker;
  private final ConnectionState state;
  private final CommandNumbers received = new CommandNumbers();
  private final Map<TransactionId, TransactionPart> open;
  private final Map<TransactionId, Seen> seenBefore;

  private Command current;
  private int currentNumber;
  private boolean currentArrived;
  private boolean currentResumes;
  private boolean mayBeReplaying;
  private boolean hasBegun;
  private TransactionId lastBegun;
  private boolean lastBegunIsFenced;
  private volatile boolean disconnected;
  private TransactionId lastPrepared;

  /** {@code seenBefore} is the {@link #seen} of the previous connection, or empty. */
  FailoverClient(
      TransportConnection connection,
      ConnectionState state,
      boolean reconnected,
      ReplayFence fence,
      Map<TransactionId, TransactionPart> open,
      Map<TransactionId, Seen> seenBefore) {
    this.seenBefore = new HashMap<>(seenBefore);
    this.connection = connection;
    transport = connection.getTransport();
    this.state = state;
    this.fence = fence;
    this.open = open;
    broker = transport.getTransportListener();
    mayBeReplaying = reconnected;
  }

  void attach() {
    transport.setTransportListener(this);
  }

  void detach() {
    if (equals(transport.getTransportListener())) {
      transport.setTransportListener(broker);
    }
  }

  @Override
  public void onCommand(Object object) {
    if (disconnected) {
      return; // the broker stops the transport on another thread
    }
    if (object instanceof Command command) {
      before(command);
      broker.onCommand(command);
      after(command);
      fenceIfResumed();
    } else {
      broker.onCommand(object);
    }
  }

  /**
   * The client now replays the branch only from this command on. The fence is synced before the
   * branch's end is confirmed, which {@code NamedConnectionFactory} relies on.
   */
  private void fenceIfResumed() {
    if (currentResumes) { // only the transport's thread sets it
      try {
        fence.raise(currentNumber);
      } catch (IOException e) {
        IOException failure = disconnect("Cannot record that an XA branch was resumed.");
        failure.initCause(e);
        broker.onException(failure);
      }
    }
  }

  private synchronized void before(Command command) {
    current = command;
    currentArrived = false;
    currentResumes = false;
    if (command.getCommandId() != 0) { // the failover transport does not number its own commands
      currentNumber = command.getCommandId();
      received.add(currentNumber);
    }
    mayBeReplaying = mayBeReplaying && !isNeverReplayed(command);
    if (command instanceof TransactionInfo info) {
      onTransactionCommand(info);
    } else if (command instanceof MessageAck ack && ack.isInTransaction()) {
      onAcknowledgement(ack);
    } else if (command instanceof RemoveInfo remove && remove.getCommandId() == 0) {
      onReplayedRemoval(remove);
    }
  }

  private void onTransactionCommand(TransactionInfo info) {
    boolean begins = info.getType() == TransactionInfo.BEGIN;
    if (begins) {
      lastBegun = info.getTransactionId();
      lastBegunIsFenced = mayBeReplaying && fence.covers(currentNumber);
    }
    TransactionPart part = part(info.getTransactionId());
    if (part != null && begins) {
      part.end = null;
      part.starts.incrementAndGet();
      currentResumes = true;
    } else if (part != null && info.getType() == TransactionInfo.END) {
      part.end = currentNumber;
    }
  }

  /** Not in a broker filter: a connection that is stopping reads commands without running them. */
  private void onAcknowledgement(MessageAck ack) {
    TransactionPart part = open.get(ack.getTransactionId());
    if (part != null && !ack.isDeliveredAck() && mayGetRedeliveries(ack.getConsumerId())) {
      part.acknowledged = true;
    }
  }

  private boolean mayGetRedeliveries(ConsumerId id) {
    SessionState session = id == null ? null : state.getSessionState(id.getParentId());
    ConsumerState consumer = session == null ? null : session.getConsumerState(id);
    return consumer == null || Clients.getsRedeliveries(consumer.getInfo());
  }

  /** The client restores closed producers to replay a transaction, and then removes them again. */
  private void onReplayedRemoval(RemoveInfo remove) {
    TransactionPart part = part(lastBegun);
    if (part != null && remove.isProducerRemove()) {
      part.closedProducers++;
    }
  }

  /**
   * The client sends nothing new before its replay is complete. It can have a commit to replay only
   * if an earlier connection has prepared the branch.
   */
  private boolean isNeverReplayed(Command command) {
    return command.isMessageAck()
        || (command instanceof TransactionInfo info
            && (info.getType() == TransactionInfo.COMMIT_ONE_PHASE
                || (info.getType() == TransactionInfo.COMMIT_TWO_PHASE
                    && info.getTransactionId().equals(lastPrepared))));
  }

  /** The broker drops a replayed send if it has seen a later one of the same producer. */
  private synchronized void after(Command command) {
    if (command instanceof Message message && !currentArrived) {
      TransactionPart part = part(message.getTransactionId());
      if (part != null && part.mayBeReplay) {
        part.refuse(TransactionPart.LOST);
      }
    }
    current = null;
  }

  /** The current send has reached the broker's filters. */
  synchronized void sendArrived() {
    currentArrived = true;
  }

  /**
   * An older client would show the alias as {@code JMSMessageID}. It would also fail the end of the
   * interrupted branch, after which it cannot start another.
   */
  boolean supportsAliases() {
    return connection.getProtocolVersion() >= DeliveryAlias.FIRST_VERSION;
  }

  /** Whether its consumers get their messages under a {@link DeliveryAlias}. */
  boolean usesAliases() {
    return fence.exists() && supportsAliases();
  }

  /** The client restores its consumers before it replays a transaction. */
  synchronized boolean isRestoring() {
    return mayBeReplaying && !hasBegun;
  }

  /** The client replays one transaction at a time, so its sends follow its begin. */
  synchronized boolean isReplayingFenced(TransactionId id) {
    return mayBeReplaying && lastBegunIsFenced && lastBegun.equals(id);
  }

  /** Ignores all further commands. The broker closes the connection when it catches the result. */
  IOException disconnect(String reason) {
    disconnected = true;
    return new IOException(
        reason + " Closing the connection, so that the client drops its messages and reconnects.");
  }

  /** The part that the current command begins. */
  synchronized TransactionPart begin(Client client, TransactionId id, long now) {
    hasBegun = true;
    Seen seen = seenBefore.remove(id);
    boolean resumed = seen != null && seen.begin() != currentNumber;
    int firstUnchecked = seen == null || resumed ? currentNumber : seen.firstUnchecked();
    TransactionPart part =
        new TransactionPart(client, id, currentNumber, firstUnchecked, mayBeReplaying, now);
    if (resumed) {
      part.refuse(TransactionPart.LOST);
      currentResumes = true;
    }
    return part;
  }

  private TransactionPart part(TransactionId id) {
    return id == null ? null : open.get(id);
  }

  /** Whether every command that the client sent while the part was active has arrived here. */
  synchronized boolean hasAllCommands(TransactionPart part) {
    Integer end = part.end;
    return received.firstMissing(part.firstUnchecked) - (end == null ? currentNumber : end) > 0;
  }

  /**
   * Whether a local transaction has exactly one missing number for each producer that it closed.
   */
  synchronized boolean lacksOnlyProducerCloses(TransactionPart part) {
    return received.countMissing(part.begin, currentNumber) == part.closedProducers;
  }

  /** Whether the client is closing its connection, after which it replays nothing. */
  synchronized boolean isClosing() {
    return current instanceof RemoveInfo remove && remove.isConnectionRemove();
  }

  /** What the next connection must know of each open transaction that a replay can restore. */
  synchronized Map<TransactionId, Seen> seen() {
    // The connection can drop before the replay has reached a transaction.
    Map<TransactionId, Seen> seen = new HashMap<>(mayBeReplaying ? seenBefore : Map.of());
    for (TransactionPart part : open.values()) {
      if (!(part.id.isXATransaction() && part.mayBeReplay && fence.covers(part.begin))) {
        boolean intact = !part.acknowledged && part.refusal == null;
        int firstUnchecked = intact ? received.firstMissing(part.firstUnchecked) : part.begin;
        seen.put(part.id, new Seen(part.begin, firstUnchecked));
      }
    }
    return seen;
  }

  /** This connection has prepared a branch that no earlier one had prepared. */
  synchronized void prepared(TransactionId id) {
    lastPrepared = id;
  }

  @Override
  public void onException(IOException error) {
    broker.onException(error);
  }

  @Override
  public void transportInterupted() {
    broker.transportInterupted();
  }

  @Override
  public void transportResumed() {
    broker.transportResumed();
  }
}
