package io.levee.activemq;

import io.levee.activemq.admin.MonitorAddress;
import io.levee.activemq.host.BadProperty;
import io.levee.activemq.host.PropertyText;
import io.levee.activemq.lifecycle.OtherBroker;
import io.levee.activemq.limit.QuotaRule;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.transaction.InDoubt;
import io.levee.engine.IndexType;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.ScrubOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.util.DefaultIOExceptionHandler;

/**
 * The bean properties of {@link LeveePersistenceAdapter}. Each is validated when it is set, and
 * takes effect at the next start.
 */
abstract class AdapterSettings extends ArchiveSettings {

  private static final long MIN_TRANSACTION_BYTES = 8 << 20;
  private static final long MAX_TRANSACTION_BYTES = 512 << 20;

  // Names and properties are chosen by clients, who know no limit of a store.
  private StoreOptions options =
      StoreOptions.DEFAULT
          .withMaxNameBytes(65_535)
          .withMaxHeaderBytes(64 << 20)
          .withMaxValueBytes(64 << 20)
          .withMaxTransactionBytes(MAX_TRANSACTION_BYTES);

  private Optional<PersistenceAdapter> copyFrom = Optional.empty();
  private Optional<Boolean> retireCopyFrom = Optional.empty();
  private List<Path> copyFromIgnores = List.of();
  private Optional<Boolean> createIfMissing = Optional.empty();
  private InDoubt inDoubt = InDoubt.KEEP;
  private OtherBroker otherBroker = OtherBroker.ADOPT;
  private boolean subscriptionStatistics = true;
  private long maxMessageBytes = Long.MAX_VALUE;
  private boolean storeAndDispatch = true;
  private boolean lookahead = true;
  private volatile boolean strictXaSends;
  private volatile int maxCrashes = 7;
  private volatile boolean allowJmxAdmin;
  private Optional<MonitorAddress> monitorAddress = Optional.empty();
  private int monitorMaxDestinations = 500;
  private volatile List<QuotaRule> quotaRules = List.of();

  /** The options without the archive, which depends on the adapter's directory. */
  final StoreOptions options() {
    return options;
  }

  /** The options of the store of an adapter whose absolute directory is {@code home}. */
  final StoreOptions options(Path home) {
    return withArchive(options, home);
  }

  @Override
  final void trackAtLeast(int producers) {
    options =
        BadProperty.check(
            "maxFailoverProducersToTrack",
            () -> options.withMaxProducers(Math.max(options.maxProducers(), producers)));
  }

  final TransactionLimits limits() {
    BrokerService broker = brokerService;
    return new TransactionLimits(
        options.maxBodyBytes(),
        options.maxTransactionBytes(),
        replication().isSet(),
        () -> broker == null ? 0 : broker.getSystemUsage().getMemoryUsage().getUsage());
  }

  final InDoubt inDoubt() {
    return inDoubt;
  }

  final Optional<MonitorAddress> monitorAddress() {
    return monitorAddress;
  }

  final int monitorMaxDestinations() {
    return monitorMaxDestinations;
  }

  final OtherBroker otherBroker() {
    return otherBroker;
  }

  /** The largest body that consumers may have before it is stored; negative for none. */
  final long earlyBodyBytes() {
    return storeAndDispatch && !replication().isSet() && !isOpenedAgainAfterFailures()
        ? maxMessageBytes
        : -1;
  }

  /**
   * Then the queues outlive the store. A message that they have and the store has not is taken for
   * a repetition when its producer sends it again.
   */
  final boolean isOpenedAgainAfterFailures() {
    return brokerService != null
        && brokerService.getIoExceptionHandler() instanceof DefaultIOExceptionHandler handler
        && handler.isStopStartConnectors();
  }

  final Optional<PersistenceAdapter> copyFrom() {
    return copyFrom;
  }

  final boolean hasSubscriptionStatistics() {
    return subscriptionStatistics;
  }

  /**
   * Sets the broker's previous store to migrate from: KahaDB, mKahaDB or JDBC, configured as
   * before. When the broker starts with a new Levee store, it first copies the queues, durable
   * subscriptions and scheduled messages. That happens once, and leaves the previous store in
   * place. The broker does not start if something cannot be copied, or if the store is of another
   * kind.
   */
  public void setCopyFrom(PersistenceAdapter former) {
    copyFrom = Optional.of(former);
  }

  /**
   * Sets when the store in {@code copyFrom} is retired. From then on, a broker that is configured
   * for it, or for KahaDB in the default directory, refuses to start. Nothing is deleted. Unset,
   * that happens just before the first commit of a client; with true, as soon as it is copied; with
   * false, never.
   */
  public void setRetireCopyFrom(boolean retire) {
    retireCopyFrom = Optional.of(retire);
  }

  /**
   * Sets directories, with commas between them, whose KahaDB journals the migration may leave
   * unread, such as those of another broker. Any others in or beside {@code copyFrom} stop it.
   */
  public void setCopyFromIgnores(String directories) {
    copyFromIgnores =
        Stream.of(directories.split(",", -1))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .map(Path::of)
            .toList();
  }

  final List<Path> copyFromIgnores() {
    return copyFromIgnores;
  }

  final Optional<Boolean> retireCopyFrom() {
    return retireCopyFrom;
  }

  /**
   * Sets whether the broker creates a store if it finds none. Unset, it creates one only if it has
   * never had one. An empty file {@code create-store} in its directory allows that for one start,
   * whatever this setting is. A node may always copy the store of its cluster.
   */
  public void setCreateIfMissing(boolean create) {
    createIfMissing = Optional.of(create);
  }

  final Optional<Boolean> createIfMissing() {
    return createIfMissing;
  }

  /**
   * Sets the disk space to leave free, such as {@code 512mb}. A send that would leave less is
   * refused, while acknowledgements still work.
   */
  public void setDiskReserve(String size) {
    long bytes = PropertyText.bytes("diskReserve", size);
    options = BadProperty.check("diskReserve", () -> options.withDiskReserveBytes(bytes));
  }

  /**
   * Sets limits on the stored bytes of some destinations, so that an abandoned one cannot fill the
   * store. There are none by default. Later changes to the entries are ignored.
   */
  public void setStoreQuotas(List<StoreQuota> quotas) {
    List<QuotaRule> rules = quotas.stream().map(StoreQuota::toRule).toList();
    QuotaRule.requireDistinct(rules);
    quotaRules = rules;
  }

  final List<QuotaRule> quotaRules() {
    return quotaRules;
  }

  /**
   * Returns the limit in bytes of each entry of {@code storeQuotas} that blocks, by a name such as
   * {@code queue://orders.>}.
   */
  public Map<String, Long> quotaLimits() {
    return QuotaRule.limits(quotaRules);
  }

  /** How much commit log is written between two checkpoints. A segment is half of it. */
  public void setWriteBufferSize(String size) {
    long bytes = PropertyText.bytes("writeBufferSize", size);
    options = BadProperty.check("writeBufferSize", () -> options.withWriteBufferBytes(bytes));
  }

  /**
   * The size from which a stored record stays in the commit log. With {@code 1mb}, the maximum, all
   * are copied into LevelDB, which compresses them.
   */
  public void setLogValueSize(String size) {
    long bytes = PropertyText.bytes("logValueSize", size);
    options =
        BadProperty.check(
            "logValueSize",
            () -> options.withLogValueBytes((int) Math.min(Integer.MAX_VALUE, bytes)));
  }

  /**
   * The index of a new store: {@code leveldb} or {@code rocksdb}. By default it is LevelDB where
   * its library loads, and RocksDB elsewhere. An existing store keeps its index.
   */
  public void setIndex(String index) {
    options = BadProperty.check("index", () -> options.withIndex(IndexType.parse(index)));
  }

  /**
   * The time between two passes of the scrubber, which verifies all checksums in the background.
   * Default: a week. With 0, it runs only on request.
   */
  public void setScrubIntervalMillis(long millis) {
    options =
        BadProperty.check("scrubIntervalMillis", () -> options.withScrubIntervalMillis(millis));
  }

  /** How much the scrubber reads per second, at least {@code 64kb}. Default: {@code 4mb}. */
  public void setScrubRate(String size) {
    long bytes = PropertyText.bytes("scrubRate", size);
    if (bytes < ScrubOptions.MIN_BYTES_PER_SECOND || bytes > ScrubOptions.MAX_BYTES_PER_SECOND) {
      throw BadProperty.of("scrubRate must be between 64kb and 1tb, not " + size);
    }
    options = options.withScrubBytesPerSecond(bytes);
  }

  /**
   * Turns on the read-only HTTP endpoint for health probes and Prometheus: a port on loopback, such
   * as {@code 9161}, or {@code host:port}. Empty, the default, leaves it off. It needs {@code
   * io.levee:levee-monitor} on the class path.
   */
  public void setMonitorAddress(String address) {
    monitorAddress =
        Optional.ofNullable(address)
            .filter(text -> !text.isBlank())
            .map(text -> BadProperty.check("monitorAddress", () -> MonitorAddress.parse(text)));
  }

  /**
   * The most destinations that get their own series on the HTTP endpoint, from 0 to 10,000. Those
   * with the most messages come first. Default: 500.
   */
  public void setMonitorMaxDestinations(int count) {
    if (count < 0 || count > 10_000) {
      throw BadProperty.of("monitorMaxDestinations must be between 0 and 10000, not " + count);
    }
    monitorMaxDestinations = count;
  }

  /** Sets the size of the index's read cache. */
  public void setBlockCacheSize(String size) {
    long bytes = PropertyText.bytes("blockCacheSize", size);
    options = BadProperty.check("blockCacheSize", () -> options.withBlockCacheBytes(bytes));
  }

  /**
   * Sets the size of the largest body that is stored with its header. Larger ones are stored and
   * read in chunks.
   */
  public void setInlineLimit(String size) {
    int bytes = (int) Math.min(Integer.MAX_VALUE, PropertyText.bytes("inlineLimit", size));
    options = BadProperty.check("inlineLimit", () -> options.withInlineBytes(bytes));
  }

  /** Sets the size of the largest message body. The send of a larger one is refused. */
  public void setMaxMessageSize(String size) {
    maxMessageBytes = PropertyText.bytes("maxMessageSize", size);
    options = BadProperty.check("maxMessageSize", () -> options.withMaxBodyBytes(maxMessageBytes));
  }

  /**
   * The largest batch that commits a transaction, from {@code 8mb} to {@code 512mb} (the default).
   * Bodies beyond 2 MiB are written ahead and do not count; a typical send counts 300 to 500 bytes
   * and an acknowledgement 128. A larger transaction is rolled back, and its client is told why.
   */
  public void setMaxTransactionSize(String size) {
    long bytes = PropertyText.bytes("maxTransactionSize", size);
    if (bytes < MIN_TRANSACTION_BYTES || bytes > MAX_TRANSACTION_BYTES) {
      throw BadProperty.of("maxTransactionSize must be between 8mb and 512mb, not " + size);
    }
    options = BadProperty.check("maxTransactionSize", () -> options.withMaxTransactionBytes(bytes));
  }

  /**
   * Sets what happens to XA branches that are in doubt when the broker starts. With {@code keep},
   * the default, they wait for their transaction manager. With {@code commit} or {@code rollback},
   * all are completed that way before the first client connects, and their managers get a heuristic
   * outcome when they ask. Each branch is logged.
   */
  @Override
  public void setInDoubtAtStart(String outcome) {
    inDoubt = PropertyText.choice(InDoubt.class, "inDoubtAtStart", outcome);
  }

  /**
   * Sets what happens to a store that a broker with another name has written. With {@code adopt},
   * the default, this broker takes it over with a warning. With {@code refuse}, it does not start.
   */
  public void setOtherBroker(String choice) {
    otherBroker = PropertyText.choice(OtherBroker.class, "otherBroker", choice);
  }

  /**
   * Sets whether the broker skips stored messages that cannot be read. Each is logged and stays in
   * the store. By default such a message pauses its destination.
   */
  public void setSkipDamagedMessages(boolean skip) {
    options = options.withSkipDamagedMessages(skip);
  }

  /**
   * Sets whether the broker refuses a send without a transaction that may have escaped from any
   * slow XA branch of its connection. This also refuses some valid sends of clients that mix XA and
   * plain sends. By default, only an open branch of the sending session counts.
   */
  public void setStrictXaSends(boolean strict) {
    strictXaSends = strict;
  }

  final boolean hasStrictXaSends() {
    return strictXaSends;
  }

  /**
   * How often a message may kill its consumer or its broker before it is dead-lettered, or -1 for
   * no limit. The default of 7 matches the client's six redeliveries.
   */
  public void setMaxCrashes(int crashes) {
    if (crashes != -1 && (crashes < 5 || crashes > 1_000)) { // the first four may hit others too
      throw new IllegalArgumentException(
          "maxCrashes must be from 5 to 1000, or -1 for no limit, but is " + crashes);
    }
    maxCrashes = crashes;
  }

  final int maxCrashes() {
    return maxCrashes;
  }

  /**
   * Sets whether JMX clients may write backups and complete XA branches. The default is false,
   * because the web console offers every operation over HTTP. The {@code levee} command does not
   * need it.
   */
  public void setAllowJmxAdmin(boolean allow) {
    allowJmxAdmin = allow;
  }

  final boolean allowsJmxAdmin() {
    return allowJmxAdmin;
  }

  /**
   * Sets whether a queue dispatches a message while it is being stored. The default is true, as
   * with KahaDB. A message that is acknowledged before its write is written only with an archive.
   * The producer gets its reply once the message is stored or consumed. Always off with
   * replication.
   */
  public void setConcurrentStoreAndDispatchQueues(boolean concurrent) {
    storeAndDispatch = concurrent;
  }

  /**
   * Sets whether a queue searches its backlog for consumers whose selectors or message groups get
   * nothing from its page. The default is true. Otherwise they wait for the page, as with KahaDB.
   */
  public void setQueueLookahead(boolean enable) {
    lookahead = enable;
  }

  final boolean looksAhead() {
    return lookahead;
  }

  /**
   * Sets whether topics report the backlog of each durable subscription. The default is true. The
   * name is KahaDB's; in Levee the statistics cost nothing.
   */
  public void setEnableSubscriptionStatistics(boolean enable) {
    subscriptionStatistics = enable;
  }

  // For DurationBeanInfo.

  void scrubIntervalMillisFromXml(Object value) {
    setScrubIntervalMillis(PropertyText.millis("scrubIntervalMillis", value));
  }

  void lockKeepAlivePeriodFromXml(Object value) {
    setLockKeepAlivePeriod(PropertyText.millis("lockKeepAlivePeriod", value));
  }

  Object lockKeepAlivePeriodToXml() {
    return getLockKeepAlivePeriod();
  }
}
