package io.levee.conformance.differential;

import java.util.HashMap;
import java.util.Map;
import javax.transaction.xa.Xid;

/** Notes in the trace when a connection meets a condition of an {@link IntendedDifference}. */
final class ConnectionHistory {

  private final Trace trace;

  /** The connection's prepared branches, and whether each acknowledged anything. */
  private final Map<Xid, Boolean> prepared = new HashMap<>();

  private boolean sent;
  private boolean sentBeforeReconnect;
  private boolean received;
  private boolean reconnected;
  private boolean receivedBeforeReconnect;
  private boolean endedElsewhere;

  ConnectionHistory(Trace trace) {
    this.trace = trace;
  }

  void sent() {
    sent = true;
  }

  void reconnected(boolean hasReceived) {
    reconnected = true;
    sentBeforeReconnect |= sent;
    receivedBeforeReconnect |= hasReceived;
    if (endedElsewhere) {
      trace.note(Trace.STALE_REPLAY);
    }
  }

  void completing(boolean hasReceived) {
    if (receivedBeforeReconnect) {
      trace.note(Trace.RECEIVED_BEFORE_RECONNECT);
    }
    if (sentBeforeReconnect) {
      trace.note(Trace.SENT_BEFORE_RECONNECT);
    }
    if (reconnected && !sent && !hasReceived) {
      trace.note(Trace.EMPTY_AFTER_RECONNECT);
    }
    if (hasReceived && prepared.containsValue(true)) {
      trace.note(Trace.OVERLAP);
    }
    received = hasReceived;
    sent = false;
    sentBeforeReconnect = false;
  }

  void committed() {
    if (received && receivedBeforeReconnect) {
      trace.note(Trace.RANGE_AFTER_RECONNECT);
    }
  }

  void prepared(Xid branch) {
    prepared.put(branch, received);
  }

  /** Returns whether the branch was prepared on this connection. */
  boolean resolved(Xid branch, boolean byOwner) {
    boolean own = prepared.remove(branch) != null;
    endedElsewhere |= own && !byOwner;
    return own;
  }
}
