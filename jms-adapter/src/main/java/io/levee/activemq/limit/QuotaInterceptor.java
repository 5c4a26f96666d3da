package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.Request;
import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.activemq.scheduler.JobBatch;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.store.DestinationInfo;
import io.levee.store.StoreException;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.CompositeDestinationInterceptor;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.usage.SystemUsage;
import org.slf4j.Logger;

/** Gives each destination its quota before it starts, for one start of a broker. */
final class QuotaInterceptor implements DestinationInterceptor {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final BrokerService broker;
  private final StoreAccess store;
  private final List<QuotaRule> rules;

  /** By the name of a shared rule, and by the destination for the other rules. */
  private final Map<Object, QuotaAccount> accounts = new ConcurrentHashMap<>();

  private final Map<ActiveMQDestination, QuotaAccount.Member> members = new ConcurrentHashMap<>();

  private final Map<ActiveMQDestination, Topic> topics = new ConcurrentHashMap<>();

  /** For the rules that drop, with the keys of {@link #accounts}. */
  final Map<Object, QuotaCap> caps = new ConcurrentHashMap<>();

  final Map<io.levee.store.Destination, QuotaCap> capped = new ConcurrentHashMap<>();

  /** By the rule's name, because the count must outlast a destination. */
  final Map<String, LongAdder> dropped = new ConcurrentHashMap<>();

  final Semaphore wakeUps = new Semaphore(0);

  QuotaInterceptor(BrokerService broker, StoreAccess store, List<QuotaRule> rules) {
    this.broker = broker;
    this.store = store;
    this.rules = rules;
    rules.stream()
        .filter(rule -> !rule.perDestination() && !rule.drops())
        .forEach(rule -> accounts.put(rule.name(), new QuotaAccount(rule, rule.name())));
    rules.stream()
        .filter(QuotaRule::drops)
        .forEach(rule -> dropped.put(rule.name(), new LongAdder()));
  }

  /** Does nothing until the broker has its regions, and with them its default interceptors. */
  void attach() {
    if (broker.getRegionBroker() == null || broker.getDestinationInterceptors() == null) {
      return;
    }
    if (!(broker.getRegionBroker() instanceof RegionBroker regions
        && regions.getDestinationInterceptor() instanceof CompositeDestinationInterceptor active)) {
      throw new IllegalStateException(
          "storeQuotas needs ActiveMQ's own region broker and its list of destination interceptors."
              + " Remove storeQuotas, or the custom region broker.");
    }
    // First, so that it wraps a queue inside the interceptors that forward its messages.
    active.setInterceptors(
        Stream.concat(Stream.of(this), others(active.getInterceptors()))
            .toArray(DestinationInterceptor[]::new));
    // Runtime reconfiguration replaces the active list with this one, which programs may index.
    broker.setDestinationInterceptors(
        Stream.concat(others(broker.getDestinationInterceptors()), Stream.of(this))
            .toArray(DestinationInterceptor[]::new));
  }

  private static Stream<DestinationInterceptor> others(DestinationInterceptor[] all) {
    return Stream.of(all).filter(each -> !(each instanceof QuotaInterceptor));
  }

  List<QuotaRule> rules() {
    return rules;
  }

  List<QuotaAccount> accounts() {
    return List.copyOf(accounts.values());
  }

  /** Runtime reconfiguration intercepts running destinations again. */
  @Override
  public Destination intercept(Destination destination) {
    ActiveMQDestination name = destination.getActiveMQDestination();
    Optional<QuotaRule> rule = QuotaRule.choose(rules, name);
    if (rule.isEmpty()
        || destination.getMessageStore() == null
        || usageOf(destination).isPresent()) {
      return destination;
    }
    Optional<BaseDestination> base = DestinationSettings.base(destination);
    if (base.isEmpty()) {
      LOG.warn(
          "The store quota {} does not cover a destination of {}, which is not ActiveMQ's queue or topic.",
          rule.get().name(),
          destination.getClass());
      return destination;
    }
    if (rule.get().drops()) {
      addToCap(rule.get(), name);
      return destination;
    }
    QuotaUsage usage =
        new QuotaUsage(
            broker, base.get(), members.computeIfAbsent(name, _ -> join(rule.get(), name)));
    SystemUsage own = base.get().getSystemUsage();
    if (own.equals(broker.getSystemUsage())) {
      return new VmCursorQueue(destination, usage);
    }
    own.setStoreUsage(usage);
    if (base.get() instanceof Topic topic) {
      topics.put(name, topic);
    }
    return destination;
  }

  /** As {@link StoreQuotas#send}. */
  void send(ProducerBrokerExchange producer, Message message, Request send) throws Exception {
    Topic topic = message.isPersistent() ? topics.get(message.getDestination()) : null;
    if (topic != null
        && !topic.getDurableTopicSubs().isEmpty()
        && !(broker.isSchedulerSupport() && JobBatch.isScheduled(message))
        && topic.getSystemUsage().getStoreUsage() instanceof QuotaUsage usage) {
      usage.sendAfterWait(producer, send);
    } else {
      send.run();
    }
  }

  static Optional<QuotaUsage> usageOf(Destination destination) {
    if (destination instanceof VmCursorQueue queue) {
      return Optional.of(queue.usage());
    }
    if (destination instanceof DestinationFilter filter) {
      return usageOf(filter.getNext());
    }
    return destination instanceof BaseDestination base
            && base.getSystemUsage().getStoreUsage() instanceof QuotaUsage usage
        ? Optional.of(usage)
        : Optional.empty();
  }

  private QuotaAccount.Member join(QuotaRule rule, ActiveMQDestination name) {
    QuotaAccount account =
        rule.perDestination()
            ? accounts.computeIfAbsent(name, _ -> new QuotaAccount(rule, name.getQualifiedName()))
            : accounts.get(rule.name());
    io.levee.store.Destination storeDestination = BrokerDestinations.toStored(name);
    return account.add(() -> storedBytes(storeDestination));
  }

  private void addToCap(QuotaRule rule, ActiveMQDestination name) {
    String label = rule.perDestination() ? name.getQualifiedName() : rule.name();
    QuotaCap cap =
        caps.computeIfAbsent(
            rule.perDestination() ? name : label,
            _ -> new QuotaCap(rule, label, wakeUps, dropped.get(rule.name())));
    cap.members().add(BrokerDestinations.toStored(name));
    capped.put(BrokerDestinations.toStored(name), cap);
  }

  /** Returns 0 if the store has failed, so that the send goes on and reports the failure. */
  private long storedBytes(io.levee.store.Destination storeDestination) {
    try {
      return store
          .call(Function.identity())
          .find(storeDestination)
          .map(DestinationInfo::messageBytes)
          .orElse(0L);
    } catch (IOException | StoreException e) {
      LOG.debug("Cannot read the size of {}", storeDestination, e);
      return 0;
    }
  }

  @Override
  public void remove(Destination destination) {
    ActiveMQDestination name = destination.getActiveMQDestination();
    accounts.remove(name);
    topics.remove(name);
    caps.remove(name);
    QuotaCap cap =
        destination.getMessageStore() == null
            ? null
            : capped.remove(BrokerDestinations.toStored(name));
    if (cap != null) {
      cap.members().remove(BrokerDestinations.toStored(name));
    }
    QuotaAccount.Member member = members.remove(name);
    if (member != null) {
      member.remove();
    }
  }

  @Override
  public void create(Broker chain, ConnectionContext context, ActiveMQDestination destination) {}

  /**
   * Applies a quota to a queue with a VM cursor. Such a queue has no {@code storeUsage} of its own
   * to replace, so this repeats the queue's flow control ahead of it.
   */
  private static final class VmCursorQueue extends DestinationFilter {

    private final QuotaUsage usage;

    VmCursorQueue(Destination queue, QuotaUsage usage) {
      super(queue);
      this.usage = usage;
    }

    QuotaUsage usage() {
      return usage;
    }

    @Override
    public void send(ProducerBrokerExchange producer, Message message) throws Exception {
      if (message.isPersistent()) {
        Optional<FiredJob> job = InternalSend.job();
        if (usage.holdsBackSend()) {
          awaitRoom(producer);
        } else if (job.isPresent() && !InternalSend.isDeadLetter() && usage.member().isAtQuota()) {
          job.get().requireRoom(); // now, because the queue's own check overwrites the quota's note
        }
      }
      super.send(producer, message);
    }

    /** The broker purges only a queue that is not wrapped, and nothing else frees its memory. */
    @Override
    public void dispose(ConnectionContext context) throws IOException {
      if (DestinationSettings.base(this).orElseThrow() instanceof Queue queue) {
        queue.getMessages().clear();
      }
      super.dispose(context);
    }

    private void awaitRoom(ProducerBrokerExchange producer) throws Exception {
      if (usage.awaitRoom(producer)) {
        return;
      }
      if (producer.getConnectionContext().getStopping().get()) {
        throw new IOException("The connection closed while a send was blocked by a store quota.");
      }
      throw new ResourceAllocationException(
          "Persistent store is Full: %s has reached its limit of %d bytes. Retry when its consumers have caught up."
              .formatted(getActiveMQDestination(), usage.getLimit()));
    }
  }
}
