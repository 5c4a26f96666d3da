package io.levee.activemq.logtopic;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.host.GuardedTopic;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.jmx.ManagedRegionBroker;
import org.apache.activemq.broker.region.AbstractRegion;
import org.apache.activemq.broker.region.CompositeDestinationInterceptor;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.filter.DestinationFilter;
import org.apache.activemq.security.AuthorizationBroker;
import org.apache.activemq.security.SecurityContext;
import org.slf4j.Logger;

/**
 * Understands what consumers ask for, and hears when they take more. They are consumers like all
 * others to the rest of the broker: it checks what they may read, counts and shows them.
 */
public final class ReplayBroker extends BrokerFilter {

  private static final Logger LOG = PlainLogger.of(ReplayBroker.class);
  private static final long PUBLISH_RETRY_MILLIS = 5_000;

  private final Runnable publishRetry = this::publishPending;
  private final RegionBroker regions;
  private final StoredTopicLog log;
  private final ReplayingConsumers consumers;
  private final LoggedTopicInstaller topics;

  /**
   * Keeps topics of {@code next}, which has not been started, in {@code log}.
   *
   * @param reconnectMillis how long a consumer that lost its connection may take to come back and
   *     go on where it was
   */
  public ReplayBroker(Broker next, StoredTopicLog log, long reconnectMillis) {
    super(next);
    this.log = log;
    consumers = new ReplayingConsumers(reconnectMillis);
    regions = (RegionBroker) next.getAdaptor(RegionBroker.class);
    topics = new LoggedTopicInstaller(regions, log, consumers);
    topics.install();
  }

  @Override
  public Destination addDestination(
      ConnectionContext context, ActiveMQDestination destination, boolean createIfTemporary)
      throws Exception {
    topics.install();
    return super.addDestination(context, destination, createIfTemporary);
  }

  @Override
  public void addDestinationInfo(ConnectionContext context, DestinationInfo info) throws Exception {
    topics.install();
    super.addDestinationInfo(context, info);
  }

  @Override
  public void start() throws Exception {
    log.recover();
    super.start();
    getScheduler().executePeriodically(publishRetry, PUBLISH_RETRY_MILLIS);
  }

  /** Covers a disk that was full at the commit, and recovered branches that an operator ends. */
  private void publishPending() {
    if (log.publishPending()) {
      consumers.wakeAll();
    }
  }

  @Override
  public void stop() throws Exception {
    getScheduler().cancel(publishRetry);
    consumers.stop();
    super.stop();
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Optional<ReplayRequest> request = ReplayRequest.of(info);
    if (request.isEmpty()) {
      return info.isDurable()
          ? LoggedCustomTopic.addDurableConsumer(next, context, info)
          : next.addConsumer(context, info);
    }
    requireReplayable(info);
    ConsumerInfo rest = info.copy(); // the client may hold the other one, and ask with it again
    rest.setSelector(request.get().selector());
    consumers.add(info.getConsumerId(), new ReplayingConsumer(request.get().from()));
    try {
      Subscription subscription = super.addConsumer(context, rest);
      addRemoved(context, info.getDestination());
      return subscription;
    } catch (Exception e) {
      // Removing a consumer that was never added would publish an advisory.
      if (((AbstractRegion) regions.getTopicRegion())
          .getSubscriptions()
          .containsKey(info.getConsumerId())) {
        removeConsumer(context, rest);
      } else {
        consumers.remove(info.getConsumerId());
      }
      throw e;
    }
  }

  /**
   * The broker has removed topics that stood idle; a consumer of many wants their messages, too.
   */
  private void addRemoved(ConnectionContext context, ActiveMQDestination wanted)
      throws IOException {
    if (wanted.isPattern() || wanted.isComposite()) {
      DestinationFilter filter = DestinationFilter.parseFilter(wanted);
      for (ActiveMQDestination topic : log.topics()) {
        if (filter.matches(topic) && mayRead(context, topic)) {
          addRemovedTopic(topic);
        }
      }
    }
  }

  /** The right to read a wildcard does not cover every topic that it matches. */
  private static boolean mayRead(ConnectionContext context, ActiveMQDestination topic) {
    if (!(context.getBroker().getAdaptor(AuthorizationBroker.class)
        instanceof AuthorizationBroker authorization)) {
      return true;
    }
    Set<?> readers = authorization.getAuthorizationMap().getReadACLs(topic);
    SecurityContext user = context.getSecurityContext();
    return readers == null || user.isBrokerContext() || user.isInOneOf(readers);
  }

  private void addRemovedTopic(ActiveMQDestination topic) {
    try {
      getBrokerService().getBroker().addDestination(getAdminConnectionContext(), topic, false);
    } catch (Exception e) { // such as a limit of destinations
      LOG.warn("Cannot create the destination of log topic {}, so it cannot be replayed", topic, e);
    }
  }

  private void requireReplayable(ConsumerInfo info) throws JMSException {
    if (info.isDurable()) {
      throw new JMSException(
          "The durable subscription %s tracks its own position and cannot use levee_from. Use a non-durable consumer to replay."
              .formatted(info.getSubscriptionName()));
    }
    ActiveMQDestination destination = info.getDestination();
    if (destination.isTopic() && (destination.isPattern() || destination.isComposite())) {
      return; // those of its topics that are kept are replayed
    }
    if (!log.keeps(destination)) {
      throw new InvalidDestinationException(
          "Cannot replay %s: it is not a log topic. Add a TopicLogPolicy for it to the broker's TopicLogPlugin."
              .formatted(destination));
    }
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    consumers.find(info.getConsumerId()).ifPresent(ReplayingConsumer::leave);
    try {
      super.removeConsumer(context, info);
    } finally {
      if (!context.getStopping().get()) {
        consumers.find(info.getConsumerId()).ifPresent(ReplayingConsumer::forgetPositions);
      }
      consumers.remove(info.getConsumerId());
    }
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    super.acknowledge(consumer, ack);
    consumers.find(ack.getConsumerId()).ifPresent(replaying -> replaying.acknowledge(ack));
  }

  @Override
  public Response messagePull(ConnectionContext context, MessagePull pull) throws Exception {
    consumers.find(pull.getConsumerId()).ifPresent(ReplayingConsumer::lookNow);
    Response response = super.messagePull(context, pull);
    consumers.find(pull.getConsumerId()).ifPresent(ReplayingConsumer::wake);
    return response;
  }

  @Override
  public void processConsumerControl(ConsumerBrokerExchange consumer, ConsumerControl control) {
    super.processConsumerControl(consumer, control);
    consumers.find(control.getConsumerId()).ifPresent(ReplayingConsumer::wake);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    super.commitTransaction(context, id, onePhase);
    consumers.forEach(consumer -> consumer.commit(id));
    if (id.isXATransaction()) { // of before a restart: no topic knows that it got messages
      log.publishPending();
      consumers.wakeAll();
    }
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    super.rollbackTransaction(context, id);
    consumers.forEach(consumer -> consumer.rollback(id));
  }

  /**
   * Replaces each newly created topic that has a log with a {@link LoggedTopic}. Plug-ins are
   * installed too late to supply the broker's destination factory. A topic from a custom factory is
   * wrapped instead, to keep its class and settings.
   */
  private static final class LoggedTopicInstaller implements DestinationInterceptor {

    private final RegionBroker regions;
    private final StoredTopicLog log;
    private final ReplayingConsumers consumers;

    LoggedTopicInstaller(RegionBroker regions, StoredTopicLog log, ReplayingConsumers consumers) {
      this.regions = regions;
      this.log = log;
      this.consumers = consumers;
    }

    /**
     * Moves this ahead of the interceptors that wrap topics. Called before a topic may be created,
     * because runtime reconfiguration replaces the list.
     */
    synchronized void install() {
      CompositeDestinationInterceptor all =
          (CompositeDestinationInterceptor) regions.getDestinationInterceptor();
      DestinationInterceptor[] current = all.getInterceptors();
      if (Stream.of(current)
          .takeWhile(LoggedTopicInstaller.class::isInstance)
          .noneMatch(this::equals)) {
        all.setInterceptors(
            Stream.concat(Stream.of(this), Stream.of(current).filter(other -> !equals(other)))
                .toArray(DestinationInterceptor[]::new));
      }
    }

    @Override
    public Destination intercept(Destination destination) {
      ActiveMQDestination name = destination.getActiveMQDestination();
      // Runtime reconfiguration intercepts running destinations again.
      boolean running = regions.getDestinationMap(name).containsKey(name);
      if (running
          || destination instanceof LoggedTopic
          || destination instanceof LoggedCustomTopic
          || !log.keeps(name)) {
        return destination;
      }
      try {
        log.open(name);
        log.savedConsumers(name).forEach(consumer -> consumers.awaitBack(log, name, consumer));
        return destination.getClass() == GuardedTopic.class
            ? replace((Topic) destination)
            : new LoggedCustomTopic(destination, log, consumers);
      } catch (Exception e) {
        throw new IllegalStateException(
            "Cannot open the log of " + name + ": " + e.getMessage(), e);
      }
    }

    private LoggedTopic replace(Topic plain) throws Exception {
      ActiveMQDestination name = plain.getActiveMQDestination();
      discard(plain);
      LoggedTopic logged = LoggedTopic.like(plain, regions.getBrokerService(), log, consumers);
      if (regions instanceof ManagedRegionBroker jmx) {
        jmx.register(name, logged);
      }
      return logged;
    }

    private void discard(Topic plain) throws Exception {
      plain.setSlowConsumerStrategy(null); // its MBean is shared with other destinations
      if (regions instanceof ManagedRegionBroker jmx) {
        jmx.unregister(plain.getActiveMQDestination());
      }
      plain.start(); // only a started topic releases its task runner
      plain.stop();
    }

    /** The log stays: brokers remove topics that stand idle, too. */
    @Override
    public void remove(Destination destination) {}

    @Override
    public void create(Broker broker, ConnectionContext context, ActiveMQDestination destination) {}
  }
}
