package io.levee.activemq;

import io.levee.activemq.admin.AdapterMBean;
import io.levee.activemq.admin.BacklogTrimmer;
import io.levee.activemq.admin.BranchControl;
import io.levee.activemq.admin.BrokerEditor;
import io.levee.activemq.admin.MonitorEndpoint;
import io.levee.activemq.admin.QueueFactory;
import io.levee.activemq.destination.BrokerSequence;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.LazyTransactionStore;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.host.QuotaCallers;
import io.levee.activemq.lifecycle.FailureReporter;
import io.levee.activemq.lifecycle.JvmShutdown;
import io.levee.activemq.lifecycle.LeaderFence;
import io.levee.activemq.lifecycle.LeaderLocker;
import io.levee.activemq.lifecycle.NodeSettings;
import io.levee.activemq.lifecycle.StartSettings;
import io.levee.activemq.lifecycle.StoreLifecycle;
import io.levee.activemq.lifecycle.StoreStart;
import io.levee.activemq.limit.QuotaRule;
import io.levee.activemq.limit.TemporaryLists;
import io.levee.activemq.limit.UsageWatch;
import io.levee.activemq.migration.FormerLimits;
import io.levee.activemq.migration.StoreCopy;
import io.levee.activemq.queue.PagedMessages;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.schema.ScheduledPayload;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.ArchiveStatus;
import io.levee.store.Destination;
import io.levee.store.FlowControlReason;
import io.levee.store.PlainText;
import io.levee.store.StoreMetrics;
import io.levee.store.cluster.ReplicaStatus;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.Locker;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.NoLocalSubscriptionAware;
import org.apache.activemq.store.PList;
import org.apache.activemq.store.PListStore;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.SharedFileLocker;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.store.TransactionStore;
import org.apache.activemq.usage.SystemUsage;
import org.apache.activemq.util.IOHelper;
import org.apache.activemq.util.ServiceStopper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores an ActiveMQ broker's queues, durable subscriptions and local and XA transactions in Levee.
 * In {@code activemq.xml}:
 *
 * <pre>{@code
 * <persistenceAdapter>
 *   <bean xmlns="http://www.springframework.org/schema/beans"
 *         class="io.levee.activemq.LeveePersistenceAdapter">
 *     <property name="directory" value="${activemq.data}/levee"/>
 *     <property name="diskReserve" value="1gb"/>
 *   </bean>
 * </persistenceAdapter>
 * }</pre>
 *
 * <p>A synchronous persistent send and a committed transaction survive a power cut once the broker
 * has confirmed them. An asynchronous send survives a crash of the broker's process, but with
 * replication it can be lost in a failover.
 *
 * <p>A second broker on the same directory waits as a standby, and takes over when the first one
 * stops or dies. With {@code nodeId} and {@code peers}, brokers replicate the store instead of
 * sharing it, and the Raft leader is the active one. An embedded broker then needs a {@link
 * BrokerSupervisor}.
 *
 * <p>Scheduled messages are kept in the same store, and non-persistent messages that overflow
 * memory in a temporary one, so the broker does not need {@code activemq-kahadb-store}.
 *
 * <p>Properties take effect at the next start. A size is a number of bytes, or has a unit, as in
 * {@code 512mb} or {@code 2gb}.
 */
public final class LeveePersistenceAdapter extends AdapterSettings
    implements PersistenceAdapter, NoLocalSubscriptionAware, PListStore {

  private static final Logger LOG = LoggerFactory.getLogger(LeveePersistenceAdapter.class);

  private static final long LOCK_KEEP_ALIVE_MILLIS = 2_000;
  private static final long LOCK_ACQUIRE_MILLIS = 1_000;

  private final TemporaryLists temporary = new TemporaryLists();
  private final StoreHandle handle = new StoreHandle(this::toString, this::options, this::limits);
  private final StoreLifecycle lifecycle =
      new StoreLifecycle(handle, () -> isStopping() || isStopped());

  private final BrokerNode node = new BrokerNode();
  private final MonitorEndpoint monitor = new MonitorEndpoint();

  private String brokerName = "";
  private SystemUsage usage;
  private volatile File directory;
  private AdapterMBean mbean;
  private Locker defaultLocker;
  private BrokerState state;
  private volatile StoreStart start;
  private volatile BooleanSupplier unwanted = () -> false;
  private volatile Optional<UsageWatch> usageWatch = Optional.empty();

  /**
   * Creates an adapter with the default settings.
   *
   * @throws IllegalStateException if this build of Levee does not support the broker's version
   */
  public LeveePersistenceAdapter() {
    setLockKeepAlivePeriod(LOCK_KEEP_ALIVE_MILLIS);
  }

  /** The broker calls this when it gets the adapter. */
  @Override
  public void setBrokerService(BrokerService broker) {
    super.setBrokerService(broker);
    if (broker != null) {
      QueueFactory.install(broker, this::looksAhead);
    }
  }

  /**
   * Sets the directory of the store and its lock, at any time before the start. The default is
   * {@code levee} in the broker's data directory.
   */
  @Override
  public void setDirectory(File directory) {
    this.directory = directory;
  }

  @Override
  public File getDirectory() {
    File set = directory;
    if (set != null) {
      return set;
    }
    return brokerService == null
        ? new File(IOHelper.getDefaultDataDirectory(), "levee")
        : new File(brokerService.getBrokerDataDirectory(), "levee");
  }

  /** Opens the HTTP endpoint, and then waits for the lock. */
  @Override
  public void preStart() throws Exception {
    try {
      if (monitorAddress().isPresent()) {
        monitor.open(monitorAddress().get());
      }
      super.preStart();
      state.lockAcquired();
    } catch (Exception e) {
      logRefusal(e);
      monitor.close(false);
      throw e;
    }
  }

  /** Releases the lock, and then closes the HTTP endpoint unless the broker restarts. */
  @Override
  public void postStop(ServiceStopper stopper) throws Exception {
    try {
      super.postStop(stopper);
    } finally {
      monitor.close(isRestartRequested());
    }
  }

  private boolean isRestartRequested() {
    return brokerService != null && brokerService.isRestartRequested();
  }

  /** ActiveMQ's own line has no cause, and its launcher logs only Spring's outermost exception. */
  private void logRefusal(Exception e) {
    if (!isStopping()
        && !isStopped()
        && !isRestartRequested()
        && !JvmShutdown.hasBegun()
        && !(e instanceof BrokerStoppedException)) {
      LoggerFactory.getLogger("io.levee.activemq.StartRefusal")
          .error(
              "Levee cannot start. {}",
              PlainText.of(Objects.requireNonNullElseGet(e.getMessage(), e::toString)));
    }
  }

  /**
   * Refuses a store that must not start, and starts the Raft node if replication is on. Runs before
   * the lock is taken. The locker is configured again, because it may have been set before the
   * directory.
   */
  @Override
  public void init() throws IOException {
    PrivateMembers.requireAll();
    if (!quotaRules().isEmpty()) {
      QuotaCallers.requireAll();
    }
    if (copyFrom().isPresent() && quotaRules().isEmpty()) {
      FormerLimits.warnIfAny(copyFrom().get());
    }
    start = new StoreStart(startSettings(), brokerService);
    if (replication().isSet()) {
      NodeSettings settings =
          new NodeSettings(home().normalize(), replication().options(), start.forNode());
      setLocker(node.start(settings, brokerService, brokerName));
      start.started(Optional.empty());
    } else {
      start.beforeLock(
          () -> publishState(null), // the last broker's failure would have the process restarted
          () -> isStopping() || isStopped() || unwanted.getAsBoolean());
      if (isUseLock()) {
        getLocker().configure(this);
      }
    }
    if (copyFrom().isEmpty() && retireCopyFrom().orElse(true)) {
      StoreCopy.blockUnusedKahaDb(storeDirectory());
    }
    if (brokerService != null && usage != null) { // only a starting broker sets both
      usageWatch =
          Optional.of(
              new UsageWatch(
                  brokerService, getDirectory(), handle::status, handle.quotas()::review));
    }
    publishState(isUseLock() ? getLocker() : null);
  }

  private void publishState(Locker locker) {
    state =
        new BrokerState(
            brokerService,
            locker,
            handle,
            node,
            getDirectory(),
            monitorMaxDestinations(),
            this::flowControlReasons);
    monitor.watch(state);
  }

  private Optional<Duration> inactivityTimeout() {
    return replication().isSet()
        ? Optional.of(replication().clientInactivityTimeout())
        : Optional.empty();
  }

  @Override
  public Locker createDefaultLocker() throws IOException {
    SharedFileLocker locker = new LeveeFileLocker();
    locker.configure(this);
    locker.setLockAcquireSleepInterval(LOCK_ACQUIRE_MILLIS);
    defaultLocker = locker;
    return locker;
  }

  /**
   * Opens the store. On failure, closes it and releases the lock: a broker that was stopped during
   * its start does not stop its adapter a second time. In that case this throws {@link
   * BrokerStoppedException}.
   */
  @Override
  protected void doStart() throws Exception {
    try {
      openStores();
      if (isStopped()) {
        throw new IOException("The stop was requested before the store had opened.");
      }
    } catch (Exception e) {
      if (!node.isDeposed()) {
        logRefusal(e);
      }
      ServiceStopper stopper = new ServiceStopper();
      doStop(stopper);
      start.failed();
      postStop(stopper);
      throw isStopped() ? stoppedMeanwhile(e) : e;
    }
  }

  private Exception stoppedMeanwhile(Exception e) {
    return new BrokerStoppedException(
        "The broker was stopped while opening the store in " + storeDirectory(), e);
  }

  private void openStores() throws Exception {
    if (replication().isSet()) {
      LeaderLocker leader = node.locker();
      lifecycle.openReplicated(start.settings(), leader.store(), leader::report);
    } else {
      lifecycle.open(
          start,
          brokerService,
          new FailureReporter(() -> brokerService, this::stopBroker, state::storeFailed),
          newJobSchedulers());
      handle.gate().setReopens(isOpenedAgainAfterFailures());
    }
    start.started(handle.call(store -> store.dtx().storeId()));
    handle.transactions().resolveAtStart();
    handle.opened().sequence().start();
    if (brokerService != null && brokerService.getRegionBroker() instanceof RegionBroker region) {
      PrivateMembers.raiseSequence(region, getLastMessageBrokerSequenceId());
    }
    temporary.startFor(this, brokerService, options().diskReserveBytes());
    if (brokerService != null) {
      BrokerEditor.install(brokerService, handle, this::newJobSchedulers);
      handle.quotas().install(brokerService, quotaRules());
      BacklogTrimmer.start(brokerService, handle);
    }
    usageWatch.ifPresent(UsageWatch::start);
    registerMBean();
    LOG.info("{}", lifecycle.startLine(storeDirectory()));
  }

  private StartSettings startSettings() throws IOException {
    return new StartSettings(
        storeDirectory(),
        options(home()),
        isUseLock(),
        brokerName,
        otherBroker(),
        inDoubt(),
        limits(),
        earlyBodyBytes(),
        copyFrom(),
        copyFromIgnores(),
        retireCopyFrom(),
        createIfMissing(),
        lifecycle.deletesAtStart(),
        replication().isSet(),
        hasForeignLocker(),
        settingFaults(),
        usage);
  }

  private boolean hasForeignLocker() throws IOException {
    if (replication().isSet()) {
      return !getLocker().equals(defaultLocker) && !(getLocker() instanceof LeaderLocker);
    }
    return isUseLock() && !(getLocker() instanceof SharedFileLocker);
  }

  private List<String> settingFaults() {
    List<String> faults = new ArrayList<>();
    copyFrom().flatMap(StoreCopy::whyUnsupported).ifPresent(faults::add);
    try {
      checkArchive(home());
      if (copyFrom().isPresent() && FormerLimits.archivesDataLogs(copyFrom().get())) {
        requireArchiveDecision(home());
      }
    } catch (IOException e) {
      faults.add(e.getMessage());
    }
    return faults;
  }

  private Path storeDirectory() {
    return home().resolve(BrokerLayout.STORE);
  }

  private Path home() {
    return getDirectory().toPath().toAbsolutePath();
  }

  private void registerMBean() throws Exception {
    if (brokerService != null && brokerService.isUseJmx()) {
      BranchControl branches = new BranchControl(brokerService, handle);
      LeveePersistenceAdapterView view = new LeveePersistenceAdapterView(this, branches);
      mbean = AdapterMBean.register(brokerService, toString(), view);
    }
  }

  /** Closes the store and releases its lock. */
  @Override
  protected void doStop(ServiceStopper stopper) throws Exception {
    node.beforeStop(); // an adapter that fails to start stops before its broker does
    usageWatch.ifPresent(UsageWatch::stop);
    boolean wasOpen = handle.current().isPresent();
    try {
      lifecycle.close();
    } finally {
      if (wasOpen && !replication().isSet()) { // the closing fails if the disk has gone
        start.stopped(isRestartRequested());
      }
      temporary.stop();
      lifecycle.unlockMigrationSource();
      unregister(); // or the next broker in this JVM would find the MBeans' names taken
    }
  }

  private void unregister() throws Exception {
    if (brokerService != null) {
      AdapterFilters.uninstall(brokerService);
    }
    if (mbean != null) {
      mbean.unregister();
      mbean = null;
    }
    node.unregisterMBean();
  }

  BrokerNode node() {
    return node;
  }

  /** Ends a wait for a vanished store without a stop, which must not overlap the start. */
  void cancelWaitWhen(BooleanSupplier condition) {
    unwanted = condition;
  }

  MonitorEndpoint monitor() {
    return monitor;
  }

  StoreHandle handle() {
    return handle;
  }

  @Override
  public MessageStore createQueueMessageStore(ActiveMQQueue queue) throws IOException {
    QueueStoreAdapter store = handle.opened().queue(queue);
    store.attachWith(region -> PagedMessages.attach(region, store));
    return store;
  }

  @Override
  public TopicMessageStore createTopicMessageStore(ActiveMQTopic topic) throws IOException {
    TopicMessageStore store = handle.opened().topic(topic);
    store.getMessageStoreSubStatistics().setEnabled(hasSubscriptionStatistics());
    return store;
  }

  /** Returns the transaction store. May be called before the adapter is started. */
  @Override
  public TransactionStore createTransactionStore() throws IOException {
    if (brokerService != null) {
      // The broker calls this just before it installs its plug-ins, whether it has started or not.
      AdapterFilters.install(brokerService, handle, node, this, this::inactivityTimeout, lifecycle);
    }
    Optional<BrokerStores> open = handle.current();
    return open.isPresent() ? open.get().transactions() : new LazyTransactionStore(handle);
  }

  /**
   * Returns a scheduler store that keeps its jobs in this store. May be called before the adapter
   * is started.
   */
  @Override
  public JobSchedulerStore createJobSchedulerStore() {
    StoredJobSchedulers jobs = newJobSchedulers();
    if (brokerService == null) {
      jobs.brokerStarted();
    }
    return jobs;
  }

  private StoredJobSchedulers newJobSchedulers() {
    BrokerService broker = brokerService;
    return new StoredJobSchedulers(
        handle,
        this::getDirectory,
        payload ->
            broker == null
                ? ScheduledPayload.anything(payload)
                : ScheduledPayload.of(broker, payload));
  }

  @Override
  public PList getPList(String name) {
    return temporary.getPList(name);
  }

  @Override
  public boolean removePList(String name) throws IOException {
    return temporary.removePList(name);
  }

  @Override
  public void removeQueueMessageStore(ActiveMQQueue queue) {
    remove(Destination.queue(queue.getPhysicalName()));
  }

  @Override
  public void removeTopicMessageStore(ActiveMQTopic topic) {
    remove(Destination.topic(topic.getPhysicalName()));
  }

  private void remove(Destination destination) {
    try {
      handle.opened().remove(destination);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot remove " + destination, e);
    }
  }

  @Override
  public Set<ActiveMQDestination> getDestinations() {
    try {
      return handle.opened().destinations();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot list the destinations", e);
    }
  }

  /**
   * Deletes all messages: at once if the adapter is running, and otherwise the whole store at the
   * next start.
   */
  @Override
  public void deleteAllMessages() throws IOException {
    lifecycle.deleteAllMessages();
  }

  @Override
  public void checkpoint(boolean cleanup) throws IOException {
    if (cleanup && !replication().isSet()) {
      lifecycle.reopenIfAllowed(storeDirectory(), options(home()), brokerService);
    }
    handle.opened().flush();
  }

  /**
   * Returns the bytes that count against {@code storeUsage}: the store's disk use, with uncommitted
   * sends and without scheduled jobs. When free space is down to the reserve, returns at least that
   * limit, so that flow control blocks producers.
   */
  @Override
  public long size() {
    return lifecycle.size();
  }

  /**
   * Returns the metrics since the store was last opened, at the start or after a failure. Empty
   * while the adapter is stopped. Use it for monitoring in the same process, as with {@code
   * io.levee.micrometer.StoreMeters}; other processes use JMX.
   */
  public Optional<StoreMetrics> metrics() {
    return handle.metrics();
  }

  /** Returns the archive that the properties ask for, or empty if they leave it off. */
  public Optional<ArchiveOptions> archiveOptions() {
    return archive(home());
  }

  /**
   * Returns how far the archive has got, without touching its disk. Empty without an archive, on a
   * standby and while the adapter is stopped. {@code io.levee.micrometer.ArchiveMeters} publishes
   * it.
   */
  public Optional<ArchiveStatus> archiveStatus() {
    return handle.current().flatMap(open -> open.gate().unguarded().archiveStatus());
  }

  /**
   * Returns why the broker blocks or refuses producers, as of the last half second. The set is
   * empty if it does not, and absent on a standby and while the broker is stopped. {@code
   * io.levee.micrometer.FlowControlMeters} publishes it.
   */
  public Optional<Set<FlowControlReason>> flowControlReasons() {
    return usageWatch.flatMap(UsageWatch::reasons);
  }

  /**
   * Returns the addresses of the destinations that a damaged message has paused, such as {@code
   * queue://orders}. The set is absent on a standby and while the broker is stopped. {@code
   * io.levee.micrometer.PauseMeters} publishes it.
   */
  public Optional<Set<String>> pausedDestinations() {
    return handle.pausedDestinations();
  }

  /**
   * Returns the bytes stored under each of the {@link #quotaLimits}; with {@code perDestination},
   * in the fullest destination. Empty on a standby and while the adapter is stopped.
   */
  public Map<String, Long> quotaUsage() {
    return handle.quotaUsage();
  }

  /**
   * Returns how many messages each entry of {@code storeQuotas} has dropped or dead-lettered since
   * the store was opened. Entries that block are left out.
   */
  public Map<String, Long> quotaDrops() {
    Map<String, Long> drops = handle.quotas().drops();
    return quotaRules().stream()
        .filter(QuotaRule::drops)
        .map(QuotaRule::name)
        .collect(Collectors.toUnmodifiableMap(name -> name, name -> drops.getOrDefault(name, 0L)));
  }

  /**
   * Returns the status of this broker's node, also on a standby and after the stop. Empty without
   * replication, and before the first start.
   */
  public Optional<ReplicaStatus> replicaStatus() {
    return node.status();
  }

  @Override
  public long getLastProducerSequenceId(ProducerId id) throws IOException {
    try {
      return handle.opened().lastProducerSequence(id);
    } catch (IOException | RuntimeException e) {
      if (node.isDeposed()) {
        throw LeaderFence.noReply(e); // TransportConnection calls this outside the filters
      }
      throw e;
    }
  }

  /**
   * Returns the number at which the broker starts its message sequence. It exceeds those of all
   * earlier runs.
   */
  @Override
  public long getLastMessageBrokerSequenceId() {
    return handle
        .current()
        .map(open -> open.sequence().startValue())
        .orElseGet(BrokerSequence::fromClock);
  }

  /** Returns true: the store keeps the {@code noLocal} flag of a durable subscription. */
  @Override
  public boolean isPersistNoLocal() {
    return true;
  }

  /**
   * Lets the next {@link #checkpoint} reopen a failed store. The broker's I/O exception handler
   * calls this after it has stopped the connectors, and then requests checkpoints until one
   * succeeds.
   */
  @Override
  public void allowIOResumption() {
    lifecycle.allowReopening();
  }

  @Override
  public void setBrokerName(String brokerName) {
    this.brokerName = brokerName;
  }

  @Override
  public void setUsageManager(SystemUsage usageManager) {
    usage = usageManager;
  }

  @Override
  public void beginTransaction(ConnectionContext context) throws IOException {
    throw noAdapterTransactions();
  }

  @Override
  public void commitTransaction(ConnectionContext context) throws IOException {
    throw noAdapterTransactions();
  }

  @Override
  public void rollbackTransaction(ConnectionContext context) throws IOException {
    throw noAdapterTransactions();
  }

  private static IOException noAdapterTransactions() {
    return new IOException(
        "The adapter has no transactions of its own. Use createTransactionStore().");
  }

  /** Returns a description, which is also part of the adapter's JMX name. */
  @Override
  public String toString() {
    return "LeveePersistenceAdapter[" + getDirectory().getAbsolutePath() + "]";
  }
}
