package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.BRANCH_IN_DOUBT;
import static io.levee.store.StoreException.Code.MESSAGE_TOO_LARGE;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.SUBSCRIPTION_EXISTS;
import static io.levee.store.StoreException.Code.WRONG_KIND;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import io.levee.store.Subscriptions;
import io.levee.testkit.StoreLimits;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The subscriptions of the model. */
final class ModelSubscriptions implements Subscriptions {

  private final ModelStore model;
  private final StoreLimits limits;

  ModelSubscriptions(ModelStore model, StoreLimits limits) {
    this.model = model;
    this.limits = limits;
  }

  @Override
  public SubscriptionInfo subscribe(Destination topic, Bytes name, Bytes data, Start start) {
    return subscribe(topic, name, data, start, false);
  }

  @Override
  public SubscriptionInfo resubscribe(Destination topic, Bytes name, Bytes data, Start start) {
    return subscribe(topic, name, data, start, true);
  }

  private SubscriptionInfo subscribe(
      Destination topic, Bytes name, Bytes data, Start start, boolean replaces) {
    return model.change(next -> {
      ModelDestination found = next.require(topic);
      if (!found.isTopic()) {
        throw new StoreException(WRONG_KIND, "Destination " + topic + " is not a JMS topic");
      }
      ModelCommit.refuseUnless(name.size() <= limits.maxNameBytes(), NAME_TOO_LONG, name);
      ModelCommit.refuseUnless(data.size() <= limits.maxHeaderBytes(), MESSAGE_TOO_LARGE, name);
      if (!replaces && found.subscriptions.containsKey(name)) {
        throw new StoreException(
            SUBSCRIPTION_EXISTS, "JMS topic " + topic + " already has a subscription " + name);
      }
      if (found.subscriptions.containsKey(name)) {
        requireNotNeeded(next, found, name);
      }
      long after = start == Start.AT_FIRST ? 0 : found.lastSequence;
      found.begin(name, new ModelSubscription(data, after, Set.of()));
      return found.info(name, next);
    });
  }

  @Override
  public boolean unsubscribe(Destination topic, Bytes name) {
    return model.change(next -> {
      Optional<ModelDestination> found =
          next.find(topic).filter(t -> t.subscriptions.containsKey(name));
      found.ifPresent(t -> requireNotNeeded(next, t, name));
      found.ifPresent(t -> t.endSubscription(name));
      return found.isPresent();
    });
  }

  private static void requireNotNeeded(ModelState state, ModelDestination topic, Bytes name) {
    if (state.needing(topic.destination, name).isPresent()) {
      throw new StoreException(
          BRANCH_IN_DOUBT,
          "A prepared XA branch uses subscription " + name + " on " + topic.destination);
    }
  }

  @Override
  public Optional<SubscriptionInfo> find(Destination topic, Bytes name) {
    ModelState now = model.state();
    return now.find(topic)
        .filter(found -> found.subscriptions.containsKey(name))
        .map(found -> found.info(name, now));
  }

  @Override
  public List<SubscriptionInfo> list(Destination topic) {
    ModelState now = model.state();
    return now.find(topic).stream()
        .flatMap(found -> found.subscriptions.keySet().stream().map(name -> found.info(name, now)))
        .toList();
  }

  @Override
  public Page<StoredMessage> browse(Destination topic, Bytes name, PageRequest request) {
    return ModelPages.page(shown(topic, name).map(message -> message.stored(limits)), request);
  }

  @Override
  public boolean isPending(Destination topic, Bytes name, long sequence) {
    return shown(topic, name).anyMatch(message -> message.position().sequence() == sequence);
  }

  private Stream<ModelMessage> shown(Destination topic, Bytes name) {
    ModelState now = model.state();
    return now.find(topic).stream().flatMap(found -> found.shown(name, now));
  }

  /** A subscription of the model: it has settled all up to {@code after}, and {@code settled}. */
  record ModelSubscription(Bytes data, long after, Set<Long> settled) {

    ModelSubscription {
      settled = Set.copyOf(settled);
    }

    boolean waitsFor(long sequence) {
      return sequence > after && !settled.contains(sequence);
    }

    ModelSubscription settling(long sequence) {
      Set<Long> more = new HashSet<>(settled);
      more.add(sequence);
      return new ModelSubscription(data, after, more);
    }
  }
}
