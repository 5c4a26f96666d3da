package io.levee.activemq.limit;

import io.levee.activemq.access.StoreAccess;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.Message;

/** The quotas of an adapter's broker. Without any, nothing is added to the broker. Thread-safe. */
public final class StoreQuotas {

  /**
   * The use of one limit.
   *
   * @param quota the name of the rule
   * @param destinations the same for a shared limit, and otherwise one destination
   */
  public record Use(String quota, String destinations, long usedBytes, long limitBytes) {}

  /** The rest of a send's way through the broker. */
  public interface Send {
    void run() throws Exception;
  }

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
  public void send(ProducerBrokerExchange producer, Message message, Send send) throws Exception {
    Optional<QuotaInterceptor> quotas = installed;
    if (quotas.isPresent()) {
      quotas.get().send(producer, message, send);
    } else {
      send.run();
    }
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
    return accounts().stream()
        .map(each ->
            new Use(
                each.rule().name(), each.destinations(), each.recount(), each.rule().limitBytes()))
        .toList();
  }

  /** Returns the limit of each installed rule, by its name. */
  public Map<String, Long> limits() {
    return QuotaRule.limits(installed.map(QuotaInterceptor::rules).orElse(List.of()));
  }

  /** Returns the highest use of each rule's limit, by the rule's name. */
  public Map<String, Long> highestUses() {
    Map<String, Long> highest = new HashMap<>();
    limits().keySet().forEach(name -> highest.put(name, 0L));
    uses().forEach(use -> highest.merge(use.quota(), use.usedBytes(), Math::max));
    return Collections.unmodifiableMap(highest);
  }

  private List<QuotaAccount> accounts() {
    return installed.map(QuotaInterceptor::accounts).orElse(List.of());
  }
}
