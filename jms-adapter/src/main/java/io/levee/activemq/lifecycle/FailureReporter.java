package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.SuppressReplyException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the broker that the store has failed. Each start of the adapter has its own. */
public final class FailureReporter {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final Supplier<BrokerService> broker;
  private final Runnable stopBroker;
  private final Consumer<IOException> observer;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicBoolean damageLogged = new AtomicBoolean();

  /** {@code broker} supplies null for an adapter that runs without one. */
  public FailureReporter(
      Supplier<BrokerService> broker, Runnable stopBroker, Consumer<IOException> observer) {
    this.broker = broker;
    this.stopBroker = stopBroker;
    this.observer = observer;
  }

  /** Calls the broker's I/O exception handler, which by default logs and stops the broker. */
  void report(IOException failure) {
    observer.accept(failure);
    BrokerService service = broker.get();
    if (service == null) {
      return;
    }
    if (failure.getCause() instanceof StoreException cause) {
      if (cause.code() == Code.TAKEN_OVER) {
        stopAfterTakeover(failure);
      }
      // The store does not log a failed read, and the broker's handler logs only at INFO.
      if (cause.code() == Code.CORRUPT && damageLogged.compareAndSet(false, true)) {
        LOG.error("The store is damaged. {}", cause.getMessage());
      }
    }
    service.handleIOException(failure);
  }

  /**
   * Stops the broker as if it had lost its lock, whatever its handler would do. Clients get no
   * reply, because it could be wrong, and fail over to the broker that has the store.
   */
  private void stopAfterTakeover(IOException failure) {
    if (stopping.compareAndSet(false, true)) {
      new Thread(stopBroker, "levee-stop-after-takeover").start();
    }
    throw new SuppressReplyException("Another broker has taken over the store.", failure);
  }
}
