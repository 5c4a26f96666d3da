package io.levee.activemq.transaction;

import io.levee.activemq.host.StompFrames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.transport.TransportFilter;
import org.apache.activemq.transport.TransportListener;

/**
 * Finds the frames of a transaction that the STOMP connector rejects. It answers them with an error
 * and keeps the connection, but tells the broker nothing. This class listens on both sides of the
 * connector: a frame is rejected if no command comes out while it is processed.
 */
final class StompRejections {

  private final StompFrames frames;
  private final Consumer<TransactionId> onRejection;

  // Frames arrive one at a time. Other threads send acknowledgements, and only access reader.
  private volatile Thread reader;
  private final Map<Object, TransactionId> openByName = new HashMap<>();
  private Object transactionName;
  private boolean forwarded;

  private StompRejections(StompFrames frames, Consumer<TransactionId> onRejection) {
    this.frames = frames;
    this.onRejection = onRejection;
  }

  /** Call while {@code connector} processes the {@code CONNECT} frame. */
  static void watch(TransportFilter connector, Consumer<TransactionId> onRejection)
      throws ReflectiveOperationException {
    StompRejections watcher = new StompRejections(new StompFrames(connector), onRejection);
    TransportListener broker = connector.getTransportListener();
    connector.setTransportListener(new Tap(broker, each -> watcher.onCommand(each, broker)));
    // Second, because the call above makes the connector the listener of the socket again.
    connector
        .getNext()
        .setTransportListener(new Tap(connector, each -> watcher.onFrame(each, connector)));
  }

  private void onFrame(Object frame, TransportListener connector) {
    transactionName = frames.transactionOf(frame);
    forwarded = false;
    reader = Thread.currentThread();
    try {
      connector.onCommand(frame);
    } finally {
      reader = null;
      if (!forwarded) {
        affectedBy(frame).forEach(onRejection);
      }
    }
  }

  private void onCommand(Object command, TransportListener broker) {
    if (Thread.currentThread().equals(reader)) {
      forwarded = true;
      if (command instanceof TransactionInfo info) {
        if (info.getType() == TransactionInfo.BEGIN) {
          openByName.put(transactionName, info.getTransactionId());
        } else {
          openByName.remove(transactionName);
        }
      }
    }
    broker.onCommand(command);
  }

  /** A frame that could not be parsed may belong to any transaction. */
  private List<TransactionId> affectedBy(Object frame) {
    if (frame.getClass().getSimpleName().equals("StompFrameError")) {
      return List.copyOf(openByName.values());
    }
    TransactionId id = openByName.get(transactionName);
    return id == null ? List.of() : List.of(id);
  }
}
