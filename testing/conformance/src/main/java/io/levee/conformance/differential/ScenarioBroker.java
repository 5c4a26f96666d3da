package io.levee.conformance.differential;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.conformance.differential.Scenario.Setting;
import jakarta.jms.JMSException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.IndividualDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.policy.SharedDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.store.MessageStore;

/** The broker of one run. It keeps its data directory across restarts. */
final class ScenarioBroker {

  static {
    // Parallel brokers share these, and a first use publishes the path before it is filled in.
    Stream.of(
            AdvisorySupport.CONNECTION_ADVISORY_TOPIC,
            AdvisorySupport.QUEUE_ADVISORY_TOPIC,
            AdvisorySupport.TOPIC_ADVISORY_TOPIC,
            AdvisorySupport.TEMP_QUEUE_ADVISORY_TOPIC,
            AdvisorySupport.TEMP_TOPIC_ADVISORY_TOPIC)
        .forEach(ActiveMQDestination::getDestinationPaths);
  }

  private final Path directory;
  private final StoreSetup store;
  private final Set<Setting> settings;
  private final Network network = new Network();
  private BrokerService service;
  private SteppedDispatch dispatch;
  private BrokerProbe probe;
  private int port;

  ScenarioBroker(Path directory, StoreSetup store, Set<Setting> settings) {
    this.directory = directory;
    this.store = store;
    this.settings = settings;
  }

  void start() throws Exception {
    service = new BrokerService();
    dispatch = new SteppedDispatch();
    probe = new BrokerProbe();
    service.setBrokerName(directory.getFileName().toString());
    service.setDataDirectoryFile(directory.toFile());
    service.setUseJmx(false);
    service.setUseShutdownHook(false);
    service.setTaskRunnerFactory(dispatch);
    service.setSchedulerSupport(has(Setting.SCHEDULER));
    service.setKeepDurableSubsActive(!has(Setting.INACTIVE_DURABLES));
    service.setDestinationPolicy(policies());
    service.setDestinationInterceptors(new DestinationInterceptor[] {virtualDestinations()});
    service.setDestinations(
        new ActiveMQDestination[] {
          Address.VIRTUAL_A.destination(), Address.VIRTUAL_B.destination()
        });
    service.setPlugins(new BrokerPlugin[] {probe});
    store.install(service, settings);
    service.getSystemUsage().setExecutor(dispatch.usageExecutor());
    TransportConnector connector = service.addConnector(Link.uri(0));
    connector.setDisableAsyncDispatch(true);
    service.start();
    port = connector.getServer().getSocketAddress().getPort();
  }

  void stop() throws Exception {
    service.stop();
    service.waitUntilStopped();
  }

  boolean has(Setting setting) {
    return settings.contains(setting);
  }

  int port() {
    return port;
  }

  BrokerProbe probe() {
    return probe;
  }

  /** Returns whether any queue had work to do. */
  boolean dispatch() throws Exception {
    network.pause();
    probe.awaitDeadLetter();
    return dispatch.runPending();
  }

  Network network() {
    return network;
  }

  void setFreeRunning(boolean free) {
    dispatch.setFreeRunning(free);
  }

  boolean hasPreparedBranches() throws Exception {
    return service.getBroker().getPreparedTransactions(service.getAdminConnectionContext()).length
        > 0;
  }

  void awaitDueJobs() throws Exception {
    if (has(Setting.SCHEDULER)) {
      JobScheduler jobs = service.getJobSchedulerStore().getJobScheduler("JMS");
      long soon = System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1);
      Await.until(() -> jobs.getAllJobs(0, soon).isEmpty());
      if (service.getPersistenceAdapter() instanceof LeveePersistenceAdapter) {
        // One commit removes a job and stores its message, and the dispatch comes after that.
        Object dispatcher = ReferenceKahaDb.read(jobs.getClass(), "dispatcher", jobs);
        Thread thread = (Thread) ReferenceKahaDb.read(dispatcher.getClass(), "thread", dispatcher);
        Await.until(() ->
            Stream.of(thread.getStackTrace())
                .anyMatch(frame ->
                    frame.getClassName().endsWith(".EarliestDue")
                        && frame.getMethodName().equals("await")));
      }
    }
  }

  /** ActiveMQ offers no way to run these tasks other than its timer. */
  void expireMessages() throws Exception {
    expireMessagesIn(Queue.class);
    expireMessagesIn(Topic.class);
  }

  void purge(Address address) throws Exception {
    queue(address).purge();
  }

  int move(Address from, Address to, String selector) throws Exception {
    return queue(from)
        .moveMatchingMessagesTo(service.getAdminConnectionContext(), selector, to.destination());
  }

  /** The queues or the topics, in name order. */
  <T extends Destination> List<T> destinations(Class<T> type) {
    return service.getRegionBroker().getDestinationMap().values().stream()
        .map(ScenarioBroker::unwrap)
        .filter(type::isInstance)
        .map(type::cast)
        .sorted(Comparator.comparing(Destination::getName))
        .toList();
  }

  Queue queue(Address address) throws Exception {
    return (Queue) unwrap(service.getDestination(address.destination()));
  }

  static Destination unwrap(Destination destination) {
    return destination instanceof DestinationFilter filter ? unwrap(filter.getNext()) : destination;
  }

  private void expireMessagesIn(Class<? extends Destination> type) throws Exception {
    Field task = type.getDeclaredField("expireMessagesWork");
    task.setAccessible(true);
    for (Destination destination : destinations(type)) {
      ((Runnable) task.get(destination)).run();
    }
  }

  private PolicyMap policies() {
    PolicyEntry policy = new PolicyEntry();
    policy.setExpireMessagesPeriod(0);
    policy.setProducerFlowControl(false);
    policy.setPrioritizedMessages(has(Setting.PRIORITIZED));
    policy.setUseCache(!has(Setting.NO_CACHE));
    policy.setPersistJMSRedelivered(has(Setting.PERSIST_REDELIVERED));
    // The default strategy is one static instance, whose duplicate audit all brokers would share.
    policy.setDeadLetterStrategy(
        has(Setting.INDIVIDUAL_DLQ)
            ? new IndividualDeadLetterStrategy()
            : new SharedDeadLetterStrategy());
    if (has(Setting.SMALL_PAGES)) {
      policy.setMaxPageSize(3);
    }
    if (has(Setting.LOW_MEMORY)) {
      policy.setMemoryLimit(32 << 10);
    }
    if (has(Setting.VM_CURSOR)) {
      policy.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    }
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(policy);
    return policies;
  }

  private VirtualDestinationInterceptor virtualDestinations() {
    VirtualTopic topic = new VirtualTopic();
    topic.setName("VirtualTopic.>");
    topic.setTransactedSend(has(Setting.TRANSACTED_FAN_OUT));
    CompositeQueue forwarded = new CompositeQueue();
    forwarded.setName(Address.FORWARDED.destination().getPhysicalName());
    forwarded.setForwardTo(
        Stream.of(Address.QUEUE_A, Address.QUEUE_B, Address.TOPIC_A)
            .map(Address::destination)
            .toList());
    VirtualDestinationInterceptor interceptor = new VirtualDestinationInterceptor();
    interceptor.setVirtualDestinations(new VirtualDestination[] {topic, forwarded});
    return interceptor;
  }

  /**
   * A plug-in that tracks which clients are connected and which were sent a message, and awaits
   * dead letters.
   */
  static final class BrokerProbe extends BrokerPluginSupport {

    private record DeadLetter(MessageStore source, Destination target, long enqueues) {}

    private final AtomicReference<DeadLetter> lastDeadLetter = new AtomicReference<>();
    private final Set<String> connected = ConcurrentHashMap.newKeySet();
    private final Set<String> dispatchedTo = ConcurrentHashMap.newKeySet();

    @Override
    public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
      super.addConnection(context, info);
      connected.add(info.getClientId());
    }

    @Override
    public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
        throws Exception {
      super.removeConnection(context, info, error);
      connected.remove(info.getClientId());
    }

    @Override
    public void preProcessDispatch(MessageDispatch dispatch) {
      dispatchedTo.add(dispatch.getConsumerId().getConnectionId());
      super.preProcessDispatch(dispatch);
    }

    /** A virtual topic fans out in this order, which is otherwise that of identity hashes. */
    @Override
    public Set<Destination> getDestinations(ActiveMQDestination pattern) {
      Set<Destination> sorted = new TreeSet<>(Comparator.comparing(Destination::getName));
      sorted.addAll(super.getDestinations(pattern));
      return sorted;
    }

    /** Levee commits dead letters later, and keeps their order only for each source. */
    @Override
    public boolean sendToDeadLetterQueue(
        ConnectionContext context,
        MessageReference message,
        Subscription consumer,
        Throwable cause) {
      try {
        awaitDeadLetter();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
      boolean sent = super.sendToDeadLetterQueue(context, message, consumer, cause);
      Destination source = (Destination) message.getRegionDestination();
      boolean batched = message instanceof QueueMessageReference || consumer != null;
      if (sent && batched && source.getMessageStore() != null) {
        ActiveMQDestination name =
            source.getDeadLetterStrategy().getDeadLetterQueueFor(message.getMessage(), consumer);
        Destination target = getDestinationMap().get(name);
        lastDeadLetter.set(new DeadLetter(source.getMessageStore(), target, enqueues(target)));
      }
      return sent;
    }

    /** Waits until the last dead letter is in its queue. */
    void awaitDeadLetter() throws Exception {
      DeadLetter last = lastDeadLetter.getAndSet(null);
      if (last != null) {
        last.source().getMessageCount(); // submits the commit
        Destination target = last.target();
        while (target instanceof DestinationFilter filter) {
          target = filter.getNext();
        }
        Field sends = Queue.class.getDeclaredField("pendingSends");
        sends.setAccessible(true);
        AtomicInteger pending = (AtomicInteger) sends.get(target);
        // An open transaction can have a pending send too.
        Await.until(() -> pending.get() == 0 || enqueues(last.target()) > last.enqueues());
        target.wakeup(); // the thread that has added the message may be slower
      }
    }

    private static long enqueues(Destination queue) {
      return queue.getDestinationStatistics().getEnqueues().getCount();
    }

    boolean isConnected(String clientId) {
      return connected.contains(clientId);
    }

    /** Returns whether the connection was sent a message since the last call. */
    boolean pollDispatched(String connectionId) {
      return dispatchedTo.remove(connectionId);
    }
  }

  /**
   * Lets one client at a time talk to the broker. Clients reject expired messages and duplicates on
   * arrival, and those acknowledgements would otherwise race with each other and with dispatch.
   */
  static final class Network {

    private Link active;

    /**
     * Waits until the active client is idle, then holds its requests and passes those of another.
     */
    void activate(Link link) throws JMSException {
      if (active != link) {
        pause();
        active = link;
        link.relay().holdRequests(false);
      }
    }

    void pause() throws JMSException {
      if (active != null) {
        active.flush();
        active.relay().holdRequests(true);
        active = null;
      }
    }
  }
}
