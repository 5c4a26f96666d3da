package io.levee.faults.clients.container;

import jakarta.resource.spi.BootstrapContext;
import jakarta.resource.spi.XATerminator;
import jakarta.resource.spi.work.ExecutionContext;
import jakarta.resource.spi.work.Work;
import jakarta.resource.spi.work.WorkContext;
import jakarta.resource.spi.work.WorkListener;
import jakarta.resource.spi.work.WorkManager;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.Map;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs an adapter's work on pooled threads. ActiveMQ's adapter asks its context for no more. */
public final class Container implements BootstrapContext, WorkManager {

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<Work, CompletableFuture<Void>> lastRuns = new ConcurrentHashMap<>();
  private final TransactionManager manager;

  /** The adapter's threads begin their transactions with {@code manager}. */
  public Container(TransactionManager manager) {
    this.manager = manager;
  }

  @Override
  public WorkManager getWorkManager() {
    return this;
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

  /**
   * Waits for the end of the work's previous run. After a failed commit, the adapter can start a
   * session again that it is just discarding. That run would take a message and drop it.
   */
  @Override
  public void scheduleWork(Work work) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> previous = lastRuns.put(work, done);
    threads.execute(() -> {
      try {
        if (previous != null) {
          previous.join();
        }
        doWork(work);
      } finally {
        lastRuns.remove(work, done);
        done.complete(null);
      }
    });
  }

  @Override
  public void scheduleWork(
      Work work, long timeout, ExecutionContext context, WorkListener listener) {
    scheduleWork(work);
  }

  @Override
  public void doWork(Work work) {
    try {
      work.run();
    } finally {
      rollBackOpenTransaction();
    }
  }

  /** The adapter skips {@code afterDelivery} if it has released the endpoint meanwhile. */
  private void rollBackOpenTransaction() {
    try {
      if (manager.getTransaction() != null) {
        manager.rollback();
      }
    } catch (SystemException e) {
      throw new IllegalStateException("Cannot roll back what the adapter left open", e);
    }
  }

  @Override
  public void doWork(Work work, long timeout, ExecutionContext context, WorkListener listener) {
    doWork(work);
  }

  @Override
  public long startWork(Work work) {
    scheduleWork(work);
    return UNKNOWN;
  }

  @Override
  public long startWork(Work work, long timeout, ExecutionContext context, WorkListener listener) {
    return startWork(work);
  }
}
