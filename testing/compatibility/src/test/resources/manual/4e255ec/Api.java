import io.levee.activemq.*;
import io.levee.dtx.*;
import io.levee.dtx.narayana.*;
import io.levee.leveldb.*;
import io.levee.leveldb.archive.*;
import io.levee.leveldb.cluster.*;
import io.levee.micrometer.*;
import io.levee.narayana.*;
import io.levee.spring.*;
import io.levee.spring.store.*;
import io.levee.store.*;
import io.levee.store.cluster.*;
import io.levee.store.topic.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;

/**
 * The API that the manual of 2.0.0 names in its text and in its Spring beans, with one use per
 * line. It is compiled and never run. The runnable examples are in the pages beside this file.
 */
class Api {
  Path path;
  Bytes bytes;
  MessageStore store;
  LevelDbMessageStore embedded;
  StoreTransaction tx;
  Destination queue;
  Message message;
  Position position;

  void embed(StoreException failure, StoredMessage stored) {
    embedded = LevelDbMessageStore.openExisting(path, StoreOptions.DEFAULT);
    embedded = LevelDbMessageStore.openReadOnly(path, StoreOptions.DEFAULT);
    boolean more = store.browse(queue, PageRequest.after(stored.position().sequence(), 10).inLane(1)).more();
    tx.consume(position);
    tx.acknowledge(position);
    Optional<java.io.InputStream> body = store.openBody(position);
    store.discard(store.newContent().finish());
    Receipt receipt = tx.commit(CommitDurability.BUFFERED);
    receipt.outcomes().get(0).position();
    tx.commitAsync(CommitDurability.SYNC).thenAcceptAsync(committed -> committed.outcomes());
    store.flush();
    tx.beforeVisible(committed -> committed.outcomes());
    store.declare(queue, DestinationOptions.DEFAULT.withLanes(3));
    message = message.inLane(1);
    message = message.expiringAt(1L);
    store.declare(queue, DestinationOptions.DEFAULT.deadLetteringExpiredTo("channel"));
    store.declare(queue, DestinationOptions.DEFAULT.keepingExpired());
    store.declare(Destination.deadLetterChannel("channel"));
    tx.deadLetter(position, "channel", "reason");
    Destination origin = store.deadLetters().list("channel", 0, 10).items().get(0).origin();
    tx.restore(position, Optional.empty());
    tx.restore(position, Optional.of(queue));
    boolean subscribed = store.subscriptions().find(queue, bytes).isPresent();
    store.collections().browse("stock", ItemRequest.startingWith(bytes, 10));
    store.collections().browse("stock", ItemRequest.between(bytes, bytes, 10));
    store.lastProducerSequence(bytes);
    RuntimeException unchecked = failure;
    StoreException.Code code = failure.code();
    StoreException.Category category = failure.category();
    store.status();
    store.metrics();
    store.diskUse(10);
    store.scrubber();
    embedded.backupTo(path);
    StoreBackup.restore(path, path);
    embedded.checkpointTo(path);
    StoreOptions.DEFAULT.withArchive(path);
    StoreOptions.DEFAULT.withArchive(ArchiveOptions.of(path).withRetentionMillis(1L).withMaxBytes(1L).withMaxBacklogBytes(1L));
    StoreOptions.DEFAULT.withoutArchive();
    embedded.archiveStatus();
    StoreArchive.restore(path, path, RestorePoint.at(Instant.EPOCH));
    StoreArchive.restore(path, path, RestorePoint.ofCommit(1L));
    StoreOptions.DEFAULT.withCreateIfMissing(false);
    StoreOptions.DEFAULT.withDiskReserveBytes(1L << 30);
    StoreOptions.DEFAULT.withFlushCommits(1);
    StoreOptions.DEFAULT.withFlushIntervalMillis(1L);
    StoreOptions.DEFAULT.withMaxProducers(1);
    StoreOptions.DEFAULT.withSkipDamagedMessages(true);
  }

  void embeddedBroker(org.apache.activemq.broker.BrokerService broker, LeveePersistenceAdapter adapter) throws Exception {
    new LeveePersistenceAdapter().setDirectory(path.toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setPlugins(new org.apache.activemq.broker.BrokerPlugin[] {new TopicLogPlugin()});
    BrokerSupervisor.start(() -> broker).close();
    org.apache.activemq.broker.BrokerService launcher = new LauncherBroker(broker);
    BrokerCustomizer customizer = each -> adapter.setCopyFrom(each.getPersistenceAdapter());
  }

  void operate(NameResolver resolver) {
    StoreOptions.DEFAULT.withIndex(io.levee.engine.IndexType.ROCKSDB);
    StoreBackup.create(path, path, ProgressListener.NONE);
    StoreBackup.rescue(path, path, ProgressListener.NONE);
    StoreBackup.verify(path, ProgressListener.NONE);
    StoreArchive.verify(path, ProgressListener.NONE);
    RepairReport report = StoreRepair.repair(path, path, ProgressListener.NONE);
    StoreRepair.repair(path, path, StoreOptions.DEFAULT, resolver, ProgressListener.NONE);
  }

  void workQueues(WorkQueue jobs, QueueDelivery job, QueueConsumer consumer, QueueHandler handler) throws InterruptedException {
    handler = (each, writes) -> io.levee.store.topic.Settlement.RETRY;
    handler = (each, writes) -> io.levee.store.topic.Settlement.retryAfterMillis(1L);
    tx.move(job.position(), queue);
    tx.enqueueAt(queue, message, 1L);
    tx.enqueueAfter(queue, message, 1L);
    tx.cancelDelayed(queue, MessageIdentity.of("producer", 1));
    tx.acknowledge(job);
    tx.deadLetter(job.position(), "failed", "reason");
    boolean finished = consumer.close(Duration.ZERO);
    store.delays().jobs(queue, 10);
    store.delays().retries(queue, 10);
    QueueConsumer.start(store, jobs, 4, ConsumerOptions.DEFAULT.withMaxRunMillis(1L), handler);
    ConsumerOptions.DEFAULT.withThreadFactory(Thread::new);
    WorkQueueOptions.DEFAULT.withLeaseMillis(1L);
    Optional<QueueDelivery> next = jobs.receive(1L);
    jobs.acknowledge(job);
    jobs.retry(job, "reason");
    jobs.reject(job, "reason");
    jobs.release(job, 1L);
    jobs.extend(job, 1L);
    StoreOptions.DEFAULT.withClock(new io.levee.testkit.ManualClock(Instant.EPOCH));
  }

  class Handler implements QueueHandler {
    @Override public Settlement handle(QueueDelivery job, StoreTransaction writes) { return Settlement.REJECT; }
    @Override public Settlement failed(QueueDelivery job, Throwable cause) { return QueueHandler.super.failed(job, cause); }
    @Override public void ended(Destination from, Throwable cause) { QueueHandler.super.ended(from, cause); }
  }

  void logTopics(Topic topic, TopicMessage event, TopicListener listener, ConsumerGroup group, Delivery delivery) throws InterruptedException {
    topic.read(topic.read(Seek.since(1L), 10).next(), 10);
    topic.read(Seek.end(), 10);
    event.withKey(bytes).withHeader("name", bytes).withEventAt(1L);
    topic.append(List.of(event), CommitDurability.BUFFERED);
    CompletableFuture<Appended> pending = topic.appendAsync(List.of(event), CommitDurability.SYNC);
    long first = tx.append("events", event).first();
    tx.expectLast("events", 1L);
    topic.subscribe(Seek.beginning(), listener);
    topic.subscribe(Seek.beginning(), Visibility.COMMITTED, listener);
    Flow.Publisher<StoredTopicMessage> publisher = topic.publisher(Seek.beginning(), Visibility.DURABLE);
    topic.await(1L, 1L);
    tx.seek("events", "reader", Seek.beginning());
    long lapsed = topic.reader("reader").read(10).lapsed();
    GroupOptions.withAckDeadlineMillis(1L).backingOff(List.of(1L));
    group.poll(10);
    group.acknowledge(delivery);
    group.retry(delivery);
    group.reject(delivery);
    event.withIdentity("id").withSequence("producer", 1L).withDeduplicationKey(bytes);
    topic.lastProducerSequence("producer");
    store.topics().alter("events", TopicOptions.KEEP_ALL.deduplicatingMillis(1L));
    TopicOptions.KEEP_ALL.retainingMillis(1L).retainingBytes(1L).retainingMessages(1L);
    topic.findNewest(bytes);
    DelayedAppend delayed = topic.appendAt(event, 1L);
    topic.cancel(delayed);
    topic.findDelayed("id");
    tx.appendAt("events", event, 1L);
    tx.appendNow(delayed);
    new PublicAppender(topic, InstantSource.system()).append(List.of(event), CommitDurability.SYNC);
    TopicOptions.KEEP_ALL.takingMessagesUpTo(1024).openToAnyone(new PublicRate(2, 60_000));
  }

  void replication(Replica replica, Leadership leadership, ClusterOptions cluster, ReplicaOptions options) throws Exception {
    leadership.ended();
    leadership.confirm();
    replica.status().leaderId();
    replica.scrubber();
    cluster.withTls(new TlsOptions(path, "password", path, "password"));
    cluster.withPlaintextAllowed(true);
    options.withElectionTimeout(Duration.ofSeconds(1));
    Cluster.admin(cluster).close();
    Cluster.detach(path, StoreOptions.DEFAULT);
  }

  void xa(Narayana narayana, Narayana.Builder builder, javax.sql.XADataSource database) throws Exception {
    builder.database("shop", database, 30, Duration.ofSeconds(30));
    builder.reserveAtBegin(database, true);
    builder.springTransactions(true);
    builder.recoverWith((com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper) null);
    narayana.transact(() -> narayana.transaction(store).consume(position));
    narayana.registerStore("queues", store);
    narayana.close(Duration.ZERO);
    jakarta.transaction.TransactionManager manager = narayana.transactionManager();
    io.micrometer.core.instrument.binder.MeterBinder pool = new ConnectionPoolMeters("shop", () -> narayana.poolStatus(database));
    io.micrometer.core.instrument.binder.MeterBinder recovery = new XaRecoveryMeters(narayana::recoveryStatus);
    io.micrometer.core.instrument.binder.MeterBinder meters = new StoreMeters(store);
    io.micrometer.core.instrument.binder.MeterBinder queues = new QueueMeters(store);
  }

  void ownManager(XaSession session, BranchId branch, jakarta.transaction.TransactionSynchronizationRegistry registry) {
    session = new XaResourceManager(store).openSession();
    session = new XaResourceManager(store).openSession(registry::getTransactionKey);
    javax.transaction.xa.XAResource resource = new NamedResource("queues", session.resource());
    tx = session.transaction();
    com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper helper = new NarayanaRecovery("queues", new XaResourceManager(store));
    jakarta.jms.XAConnectionFactory factory = new NamedConnectionFactory("broker", new org.apache.activemq.ActiveMQXAConnectionFactory());
    store.dtx().prepare(branch, tx);
    store.dtx().list(0L, 10).items().forEach(each -> store.dtx().forceRollback(each.id()));
    store.dtx().forceCommit(branch, receipt -> {});
    store.dtx().forget(branch);
  }

  void springService(QueueTemplate queues, JobContext context) {
    queues.enqueue("orders", 1L);
    queues.enqueueAfter("orders", 1L, Duration.ZERO);
    queues.enqueueAt("orders", 1L, Instant.EPOCH);
    boolean enqueued = queues.enqueue("orders", 1L, JobOptions.DEFAULT);
    boolean cancelled = queues.cancel("orders", "key");
    JobOptions.DEFAULT.withKey("key").withDelay(Duration.ZERO).withHeader("name", "value");
    JobOptions.DEFAULT.withPriority(JobOptions.Priority.HIGH).withPriority(JobOptions.Priority.NORMAL).withPriority(JobOptions.Priority.LOW);
    int attempt = context.attempt();
    Map<String, String> headers = context.headers();
  }

  @QueueListener(value = "orders", concurrency = 4) public void book(long id) {}
  @QueueListener(value = "orders", attempts = 10, deadLetters = "failed") public void retry(String text) {}
  @QueueListener(value = "orders", backoff = "10s,1m", noRetryFor = IllegalStateException.class) public void fail(byte[] body) {}
  @QueueListener(value = "mails", transactional = false) public void send(String text, JobContext context) {}

  class OwnTemplate implements QueueTemplate {
    @Override public void enqueue(String name, Object payload) {}
    @Override public void enqueueAfter(String name, Object payload, Duration delay) {}
    @Override public void enqueueAt(String name, Object payload, Instant time) {}
  }

  class OwnConverter implements PayloadConverter {
    @Override public byte[] write(Object payload) { return new byte[0]; }
    @Override public PayloadConverter.Reader readerFor(java.lang.reflect.Type type) { return body -> body; }
  }
}
