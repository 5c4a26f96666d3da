package io.levee.faults.clients.container;

import jakarta.resource.spi.BootstrapContext;
import jakarta.resource.spi.XATerminator;
import jakarta.resource.spi.work.WorkContext;
import jakarta.resource.spi.work.WorkManager;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.Timer;

/** What a resource adapter gets at its start. ActiveMQ's uses only the work manager. */
public final class Bootstrap implements BootstrapContext {

  private final WorkManager workManager;

  /** The adapter's threads begin their transactions with {@code manager}. */
  public Bootstrap(TransactionManager manager) {
    workManager = new ThreadWorkManager(manager);
  }

  @Override
  public WorkManager getWorkManager() {
    return workManager;
  }

  @Override
  public Timer createTimer() {
    return new Timer(true);
  }

  @Override
  public boolean isContextSupported(Class<? extends WorkContext> type) {
    return false;
  }

  @Override
  public XATerminator getXATerminator() {
    throw new UnsupportedOperationException("This container imports no transactions");
  }

  @Override
  public TransactionSynchronizationRegistry getTransactionSynchronizationRegistry() {
    throw new UnsupportedOperationException("This container has no registry");
  }
}
