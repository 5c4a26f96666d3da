package io.levee.activemq.destination;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.StoreQuotas;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.transaction.BranchAccess;
import io.levee.activemq.transaction.PreparedBranches;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds the stores while the adapter is started. Broker filters, plug-ins and the MBean are created
 * before the store opens or outlive it, so they look it up here on each call. Thread-safe.
 */
public final class StoreHandle implements BranchAccess {

  private final Supplier<String> adapterName;
  private final Supplier<StoreOptions> options;
  private final Supplier<TransactionLimits> limits;
  private final StoreQuotas quotas = new StoreQuotas(this);
  private volatile BrokerStores stores;

  /** An empty handle. The suppliers read the adapter's current properties. */
  public StoreHandle(
      Supplier<String> adapterName,
      Supplier<StoreOptions> options,
      Supplier<TransactionLimits> limits) {
    this.adapterName = adapterName;
    this.options = options;
    this.limits = limits;
  }

  public void attach(BrokerStores opened) {
    stores = opened;
  }

  /** Empties the handle and returns the stores that it held, for the caller to close. */
  public Optional<BrokerStores> detach() {
    Optional<BrokerStores> open = current();
    stores = null;
    return open;
  }

  /** The stores; empty while the adapter is stopped. */
  public Optional<BrokerStores> current() {
    return Optional.ofNullable(stores);
  }

  /**
   * The stores.
   *
   * @throws IOException while the adapter is stopped
   */
  public BrokerStores opened() throws IOException {
    BrokerStores open = stores;
    if (open == null) {
      throw new IOException(adapterName.get() + " is not started");
    }
    return open;
  }

  @Override
  public StoreGate gate() throws IOException {
    return opened().gate();
  }

  @Override
  public <T> T call(Function<MessageStore, T> operation) throws IOException {
    return gate().call(operation);
  }

  public JmsMessages messages() throws IOException {
    return opened().messages();
  }

  @Override
  public TransactionStoreAdapter transactions() throws IOException {
    return opened().transactions();
  }

  @Override
  public PreparedBranches prepared() throws IOException {
    return transactions().prepared();
  }

  /** The store's metrics; empty while the adapter is stopped. */
  public Optional<StoreMetrics> metrics() {
    return current().flatMap(open -> open.gate().metrics());
  }

  /** The store's status; empty while it is closed. */
  public Optional<StoreStatus> status() {
    return current().flatMap(open -> open.gate().status());
  }

  /** The destinations that a damaged message has paused; no set while the adapter is stopped. */
  public Optional<Set<String>> pausedDestinations() {
    return current().map(open -> open.gate().pauses().addresses());
  }

  public StoreQuotas quotas() {
    return quotas;
  }

  /** As {@link StoreQuotas#highestUses}; empty while the adapter is stopped. */
  public Map<String, Long> quotaUsage() {
    return stores == null ? Map.of() : quotas.highestUses();
  }

  @Override
  public StoreOptions options() {
    return options.get();
  }

  @Override
  public TransactionLimits limits() {
    return limits.get();
  }
}
