package io.levee.activemq.limit;

import io.levee.activemq.access.Request;
import io.levee.activemq.access.StoreAccess;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.Message;

/** The quotas of an adapter's broker. Without any, nothing is added to the broker. Thread-safe. */
public final class StoreQuotas {

  /**
   * The use of one limit.
   *
   * @param destinations the rule's name for a shared limit, and otherwise one destination
   */
  public record Use(QuotaRule rule, String destinations, long usedBytes, long dropped) {}

  private final StoreAccess store;
  private volatile Optional<QuotaInterceptor> installed = Optional.empty();

  public StoreQuotas(StoreAccess store) {
    this.store = store;
  }

  /** Call at each start, before the broker loads its destinations. */
  public void install(BrokerService broker, List<QuotaRule> rules) {
    installed =
        rules.isEmpty()
            ? Optional.empty()
            : Optional.of(new QuotaInterceptor(broker, store, rules));
    attach();
  }

  /** Call when the broker builds its filter chain, which can be before or after the start. */
  public void attach() {
    installed.ifPresent(QuotaInterceptor::attach);
  }

  public boolean isInstalled() {
    return installed.isPresent();
  }

  /** Whether {@code destination} has a quota, and has reached it. */
  public static boolean isAtQuota(Destination destination) {
    return QuotaInterceptor.usageOf(destination)
        .filter(usage -> usage.member().isAtQuota())
        .isPresent();
  }

  /** Whether {@code destination} has a quota, and a send may be waiting in it for room. */
  public static boolean mayHaveWaitingSends(Destination destination) {
    return QuotaInterceptor.usageOf(destination)
        .filter(QuotaUsage::mayHaveWaitingSends)
        .isPresent();
  }

  /** Returns for how long {@code destination} has been at its quota without a break. */
  public static long millisAtQuota(Destination destination) {
    return QuotaInterceptor.usageOf(destination)
        .map(usage -> usage.member().account().millisAtLimit())
        .orElse(0L);
  }

  /** Runs {@code send}. If it goes to a topic at its quota, it waits here and not in the topic. */
  public void send(ProducerBrokerExchange producer, Message message, Request send)
      throws Exception {
    Optional<QuotaInterceptor> quotas = installed;
    if (quotas.isPresent()) {
      QuotaCap.pace(
          quotas.get().capped,
          producer.getConnectionContext().getConnection() != null,
          () -> quotas.get().send(producer, message, send));
    } else {
      send.run();
    }
  }

  /** Runs the send of a scheduled job, which waits for no quota that blocks. */
  public void sendJob(Request send) throws Exception {
    QuotaCap.pace(installed.map(quotas -> quotas.capped).orElse(Map.of()), true, send);
  }

  /** The limits that drop messages. */
  public List<QuotaCap> caps() {
    return installed.map(quotas -> List.copyOf(quotas.caps.values())).orElse(List.of());
  }

  /** Waits until a sender is far ahead of one of the {@link #caps}, or the time is over. */
  public void awaitSends(long nanos) throws InterruptedException {
    Semaphore wakeUps = installed.map(quotas -> quotas.wakeUps).orElseGet(() -> new Semaphore(0));
    if (wakeUps.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
      wakeUps.drainPermits();
    }
  }

  /** Returns how many messages each rule that drops has dropped, by its name. */
  public Map<String, Long> drops() {
    Map<String, Long> drops = new HashMap<>();
    installed.ifPresent(all -> all.dropped.forEach((name, sum) -> drops.put(name, sum.sum())));
    return Collections.unmodifiableMap(drops);
  }

  /** Recounts all quotas, logs those that are newly reached, and returns whether any is reached. */
  public boolean review() {
    boolean reached = false;
    for (QuotaAccount account : accounts()) {
      reached |= account.review();
    }
    return reached;
  }

  /** Returns the current use of each shared limit, and of each destination with its own. */
  public List<Use> uses() {
    return Stream.concat(
            accounts().stream()
                .map(each -> new Use(each.rule(), each.destinations(), each.recount(), 0)),
            caps().stream().map(QuotaCap::use))
        .toList();
  }

  /** Returns the limit of each installed rule that blocks, by its name. */
  public Map<String, Long> limits() {
    return QuotaRule.limits(installed.map(QuotaInterceptor::rules).orElse(List.of()));
  }

  /** Returns the highest use of each rule's limit, by the rule's name. */
  public Map<String, Long> highestUses() {
    Map<String, Long> highest = new HashMap<>();
    limits().keySet().forEach(name -> highest.put(name, 0L));
    accounts().forEach(each -> highest.merge(each.rule().name(), each.recount(), Math::max));
    return Collections.unmodifiableMap(highest);
  }

  private List<QuotaAccount> accounts() {
    return installed.map(QuotaInterceptor::accounts).orElse(List.of());
  }
}
