package io.levee.activemq.destination;

import io.levee.activemq.transaction.TransactionStoreAdapter;
import java.io.IOException;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.store.TransactionRecoveryListener;
import org.apache.activemq.store.TransactionStore;

/**
 * The transaction store that the broker holds. The broker asks for it when it builds its filter
 * chain, which may happen before the adapter has opened the store.
 */
public final class LazyTransactionStore implements TransactionStore {

  private final StoreHandle handle;
  private volatile TransactionStoreAdapter target;

  public LazyTransactionStore(StoreHandle handle) {
    this.handle = handle;
  }

  /** Bound once: a restarted adapter would confirm commits of transactions that it never saw. */
  private TransactionStoreAdapter target() throws IOException {
    if (target == null) {
      target = handle.transactions();
    }
    return target;
  }

  @Override
  public void prepare(TransactionId id) throws IOException {
    target().prepare(id);
  }

  /** What ActiveMQ calls from 6.4.1 on. */
  public void prepare(TransactionId id, String owner) throws IOException {
    target().prepare(id, owner);
  }

  @Override
  public void commit(TransactionId id, boolean wasPrepared, Runnable preCommit, Runnable postCommit)
      throws IOException {
    target().commit(id, wasPrepared, preCommit, postCommit);
  }

  @Override
  public void rollback(TransactionId id) throws IOException {
    target().rollback(id);
  }

  @Override
  public void recover(TransactionRecoveryListener listener) throws IOException {
    target().recover(listener);
  }

  @Override
  public void start() {}

  @Override
  public void stop() {}
}
