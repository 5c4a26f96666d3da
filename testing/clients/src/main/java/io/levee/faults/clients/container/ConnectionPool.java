package io.levee.faults.clients.container;

import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionEvent;
import jakarta.resource.spi.ConnectionEventListener;
import jakarta.resource.spi.ConnectionManager;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.ManagedConnectionFactory;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Predicate;
import javax.transaction.xa.XAResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pools the outbound connections of one factory. Inside a transaction, a connection is enlisted
 * until it is closed, and returns to the pool when the transaction ends. Otherwise it returns when
 * it is closed.
 */
@SuppressWarnings("serial") // the interface is Serializable for JNDI, which is not used here
public final class ConnectionPool implements ConnectionManager {

  private static final Logger log = LoggerFactory.getLogger(ConnectionPool.class);

  private final TransactionManager manager;
  private final Predicate<ManagedConnection> valid;
  private final Deque<Pooled> idle = new ConcurrentLinkedDeque<>();

  /**
   * Starts without connections, and grows to the number that are used at once. It destroys a
   * connection that is not {@code valid}.
   */
  public ConnectionPool(TransactionManager manager, Predicate<ManagedConnection> valid) {
    this.valid = valid;
    this.manager = manager;
  }

  @Override
  public Object allocateConnection(ManagedConnectionFactory factory, ConnectionRequestInfo info)
      throws ResourceException {
    Pooled pooled = idle.poll();
    while (pooled != null && (pooled.broken || !valid.test(pooled.connection))) {
      pooled.connection.destroy();
      pooled = idle.poll();
    }
    if (pooled == null) {
      pooled = new Pooled(factory.createManagedConnection(null, info));
      pooled.connection.addConnectionEventListener(pooled);
    }
    try {
      pooled.enlist(manager.getTransaction());
    } catch (RollbackException | SystemException e) {
      throw new ResourceException(e);
    }
    return pooled.connection.getConnection(null, info);
  }

  /** Closes the idle connections. */
  public void close() throws ResourceException {
    for (Pooled pooled = idle.poll(); pooled != null; pooled = idle.poll()) {
      pooled.connection.destroy();
    }
  }

  private final class Pooled implements ConnectionEventListener, Synchronization {
    private final ManagedConnection connection;
    private volatile Transaction transaction;
    private volatile boolean broken;

    Pooled(ManagedConnection connection) {
      this.connection = connection;
    }

    void enlist(Transaction current) throws ResourceException, RollbackException, SystemException {
      if (current == null) {
        return;
      }
      try {
        current.registerSynchronization(this);
      } catch (RollbackException | SystemException | IllegalStateException e) {
        release();
        throw e;
      }
      transaction = current;
      if (!current.enlistResource(connection.getXAResource())) {
        broken = true;
        throw new ResourceException("Cannot enlist " + connection);
      }
    }

    @Override
    public void beforeCompletion() {}

    @Override
    public void afterCompletion(int status) {
      transaction = null;
      release();
    }

    @Override
    public void connectionClosed(ConnectionEvent event) {
      if (transaction == null) {
        release();
        return;
      }
      try {
        if (!transaction.delistResource(connection.getXAResource(), XAResource.TMSUCCESS)) {
          broken = true;
        }
      } catch (ResourceException | SystemException | IllegalStateException e) {
        log.warn("Cannot delist {}", connection, e);
        broken = true;
      }
    }

    private void release() {
      try {
        connection.cleanup();
      } catch (ResourceException e) {
        log.warn("Cannot clean up {}", connection, e);
        broken = true;
      }
      idle.push(this);
    }

    @Override
    public void connectionErrorOccurred(ConnectionEvent event) {
      log.warn("{} has failed", connection, event.getException());
      broken = true;
    }

    // The pool has no part in local transactions.

    @Override
    public void localTransactionStarted(ConnectionEvent event) {}

    @Override
    public void localTransactionCommitted(ConnectionEvent event) {}

    @Override
    public void localTransactionRolledback(ConnectionEvent event) {}
  }
}
