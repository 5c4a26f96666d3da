package io.levee.cli.broker;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.stream.Collectors.joining;

import io.levee.activemq.LeveeFileLocker;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.TlsOptions;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.usage.SystemUsage;
import org.apache.activemq.util.DefaultIOExceptionHandler;

/** An ActiveMQ broker that keeps its messages in a Levee store. */
final class StoreBroker implements RunnableBroker {

  /**
   * How it is set up.
   *
   * @param directory where its store and its lock lie
   * @param host the address that it listens on
   * @param port the port; 0 for a free one
   * @param memoryLimitBytes memory for messages; 0 for a part of the heap
   * @param storeLimitBytes disk for the store; 0 for what is free
   * @param diskReserveBytes disk that the store leaves free
   * @param index of a new store; empty for the platform's default
   * @param jmx whether it registers management beans
   * @param createIfMissing empty for the adapter's default
   * @param archive configures the archive, or switches it off
   * @param replica empty for a single store
   */
  record Settings(
      Path directory,
      String host,
      int port,
      long memoryLimitBytes,
      long storeLimitBytes,
      long diskReserveBytes,
      Optional<IndexType> index,
      boolean jmx,
      Optional<Boolean> createIfMissing,
      Optional<Consumer<LeveePersistenceAdapter>> archive,
      Optional<ReplicaOptions> replica) {}

  private static final int HEAP_PERCENT = 60;
  private static final long FULL_STORE_WAIT_MILLIS = 10_000;
  private static final long ACTIVEMQ_STORE_LIMIT_BYTES = 100L << 30;

  private final BrokerService broker = new BrokerService();
  private final StoreFailureHandler failures = new StoreFailureHandler();
  private final Settings settings;

  /**
   * Sets a broker up.
   *
   * @param whenLocked called when another broker has the directory, before this one waits for it;
   *     null for failing instead
   */
  StoreBroker(Settings settings, Consumer<String> whenLocked) throws Exception {
    this.settings = settings;
    broker.setBrokerName("levee");
    broker.setUseShutdownHook(false);
    broker.setSchedulerSupport(true); // or a delayed message is delivered at once
    broker.setIoExceptionHandler(failures);
    broker.setUseJmx(settings.jmx());
    broker.getManagementContext().setCreateConnector(false);
    // Not "broker", which is the file in which the adapter keeps the broker's name.
    broker.setDataDirectoryFile(settings.directory().resolve("broker-data").toFile());
    broker.setPersistenceAdapter(adapter(whenLocked));
    URI address = new URI("tcp://" + settings.host() + ":" + settings.port());
    if (settings.replica().isPresent()) {
      // addConnector(URI) binds at once, but a standby must refuse clients.
      TransportConnector connector = new TransportConnector();
      connector.setUri(address);
      broker.addConnector(connector);
    } else {
      broker.addConnector(address);
    }
  }

  private LeveePersistenceAdapter adapter(Consumer<String> whenLocked) throws IOException {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(settings.directory().toFile());
    adapter.setDiskReserve(String.valueOf(settings.diskReserveBytes()));
    settings.index().map(IndexType::id).ifPresent(adapter::setIndex);
    settings.createIfMissing().ifPresent(adapter::setCreateIfMissing);
    settings.archive().ifPresent(archive -> archive.accept(adapter));
    if (settings.replica().isPresent()) {
      replicate(adapter, settings.replica().get());
    } else {
      adapter.setLocker(new AnnouncingLocker(settings.directory(), whenLocked));
    }
    return adapter;
  }

  private static void replicate(LeveePersistenceAdapter adapter, ReplicaOptions replica) {
    ClusterOptions cluster = replica.cluster();
    adapter.setNodeId(replica.self().id());
    adapter.setPeers(cluster.peers().stream().map(Peer::toString).collect(joining(",")));
    adapter.setElectionTimeoutMillis(replica.electionTimeout().toMillis());
    adapter.setAllowPlaintext(cluster.plaintextAllowed());
    if (cluster.tls().isPresent()) {
      TlsOptions tls = cluster.tls().get();
      adapter.setKeyStore(tls.keyStore().toString());
      adapter.setKeyStorePassword(tls.keyStorePassword());
      adapter.setTrustStore(tls.trustStore().toString());
      adapter.setTrustStorePassword(tls.trustStorePassword());
    }
  }

  /** Creates the directory, and returns the unstarted broker with limits that fit its disk. */
  BrokerService prepare() throws IOException {
    PrivateFiles.createDirectories(settings.directory());
    limit(broker.getSystemUsage());
    return broker;
  }

  @Override
  public void run(Consumer<String> whenReady) throws Exception {
    start();
    whenReady.accept(address());
    broker.waitUntilStopped();
  }

  /** Starts it; returns when it takes connections. */
  void start() throws Exception {
    prepare().start();
    if (!broker.waitUntilStarted()) {
      throw new IOException("The broker failed to start. Run with --verbose to see why.");
    }
  }

  /** Who sends to a full store waits for a while, and is told why then, not left waiting. */
  private void limit(SystemUsage usage) throws IOException {
    usage.setSendFailIfNoSpaceAfterTimeout(FULL_STORE_WAIT_MILLIS);
    long usable = Files.getFileStore(settings.directory()).getUsableSpace();
    long limit = storeLimitBytes(settings, usable);
    usage.getStoreUsage().setLimit(limit);
    usage.getJobSchedulerUsage().setLimit(0); // the default of 50 GB warns on a smaller disk
    usage.getTempUsage().setLimit(Math.min(ACTIVEMQ_STORE_LIMIT_BYTES, usable) / 2);
    if (settings.memoryLimitBytes() == 0) {
      usage.getMemoryUsage().setPercentOfJvmHeap(HEAP_PERCENT);
    } else {
      usage.getMemoryUsage().setLimit(settings.memoryLimitBytes());
    }
  }

  /** The broker compares it with all that the store takes, what it took before included. */
  static long storeLimitBytes(Settings settings, long usableBytes) throws IOException {
    if (settings.storeLimitBytes() != 0) {
      return settings.storeLimitBytes();
    }
    // Only the store: an archive beside it does not count, and its disk may hang.
    Path store = settings.directory().resolve(BrokerLayout.STORE);
    long stored = Files.isDirectory(store) ? bytesIn(store.toRealPath().toFile()) : 0;
    return Math.min(ACTIVEMQ_STORE_LIMIT_BYTES, stored + usableBytes);
  }

  /** Not {@code Files.walk}, which fails on a file that the active broker deletes meanwhile. */
  static long bytesIn(File directory) {
    return Stream.ofNullable(directory.listFiles())
        .flatMap(Stream::of)
        .mapToLong(file ->
            Files.isDirectory(file.toPath(), NOFOLLOW_LINKS) ? bytesIn(file) : file.length())
        .sum();
  }

  /** Where clients connect to. */
  String address() throws Exception {
    return address(settings, broker);
  }

  static String address(Settings settings, BrokerService started) throws Exception {
    int port = started.getTransportConnectors().get(0).getConnectUri().getPort();
    return "tcp://" + settings.host() + ":" + port;
  }

  @Override
  public void stop() throws Exception {
    broker.stop();
    failures.throwIfFailed();
  }

  /** The lock of a broker's directory. Somebody at a terminal is told why nothing goes on. */
  private static final class AnnouncingLocker extends LeveeFileLocker {

    private static final long ASK_AGAIN_MILLIS = 1_000;

    private final Path place;
    private final Consumer<String> whenLocked;

    /**
     * A lock of {@code place}.
     *
     * @param whenLocked told when another broker has it, before the wait; null for no wait
     */
    AnnouncingLocker(Path place, Consumer<String> whenLocked) {
      this.place = place;
      this.whenLocked = whenLocked;
      setDirectory(place.toFile());
      setLockAcquireSleepInterval(ASK_AGAIN_MILLIS);
    }

    @Override
    protected void beforeWait(IOException refusal) throws IOException {
      String why = place + " is locked by another broker";
      if (whenLocked == null) {
        throw new IOException(why + ". Stop that broker, or omit --no-wait.", refusal);
      }
      whenLocked.accept(why);
    }
  }

  /** Remembers a failure of the store, because a broker that is stopping does not report it. */
  private static final class StoreFailureHandler extends DefaultIOExceptionHandler {

    private final AtomicReference<IOException> first = new AtomicReference<>();

    @Override
    public void handle(IOException failure) {
      if (failure.getCause() instanceof StoreException cause
          && cause.category() == Category.FATAL
          && cause.code() != Code.STORE_CLOSED) {
        first.compareAndSet(null, failure);
      }
      super.handle(failure);
    }

    void throwIfFailed() throws IOException {
      if (first.get() != null) {
        throw first.get();
      }
    }
  }
}
