package io.levee.activemq.failover;

import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.limit.Protocols;
import java.io.IOException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.SuppressReplyException;

/**
 * Makes a {@code failover:} client reconnect again if it has reached a deposed leader or a failed
 * store. The broker alone would keep the connection for 2 s, and fail each request on it.
 */
public final class FailedReconnects {

  /**
   * The client ignores a disconnect just after the last write of its replay, and then waits for
   * ever. It does not announce the end of the replay.
   */
  private static final long REPLAY_MILLIS = 500;

  private FailedReconnects() {}

  /**
   * Returns the exception to throw from {@code addConnection}. Before a disconnect, it blocks the
   * transport's thread for {@link #REPLAY_MILLIS}, so that no request is read meanwhile.
   */
  public static Exception delayAndTranslate(
      BrokerService broker, StoreHandle handle, ConnectionContext context, Exception failure) {
    if (!Protocols.isRemote(context) || !closesConnectors(broker, handle, failure)) {
      return failure;
    }
    try {
      Thread.sleep(REPLAY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    // The cause suppresses the reply, and an IOException closes the connection.
    return new IOException(
        "The store is not available. Closing the connection, so that the client reconnects.",
        new SuppressReplyException(failure));
  }

  /** If the broker ignores the failure, the client needs an error, or it would retry for ever. */
  private static boolean closesConnectors(
      BrokerService broker, StoreHandle handle, Exception failure) {
    return failure instanceof SuppressReplyException
        || broker.isStopping()
        || handle.current().filter(stores -> stores.gate().endsWithReopening(failure)).isPresent();
  }
}
