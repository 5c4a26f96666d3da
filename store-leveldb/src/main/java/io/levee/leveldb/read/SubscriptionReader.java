package io.levee.leveldb.read;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import io.levee.store.Subscriptions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Creates, removes and reads durable subscriptions. */
public final class SubscriptionReader implements Subscriptions {

  private static final Page<StoredMessage> NOTHING = new Page<>(List.of(), false);

  private final StoreGateway gateway;
  private final Visible visible;
  private final MessageReader messages;

  public SubscriptionReader(StoreGateway gateway, Visible visible, MessageReader messages) {
    this.gateway = gateway;
    this.visible = visible;
    this.messages = messages;
  }

  @Override
  public SubscriptionInfo subscribe(Destination topic, Bytes name, Bytes data, Start start) {
    return make(new Intent.Subscribe(nonNull(topic), nonNull(name), nonNull(data), start, false));
  }

  @Override
  public SubscriptionInfo resubscribe(Destination topic, Bytes name, Bytes data, Start start) {
    return make(new Intent.Subscribe(nonNull(topic), nonNull(name), nonNull(data), start, true));
  }

  private SubscriptionInfo make(Intent.Subscribe intent) {
    nonNull(intent.start());
    gateway.execute(intent);
    return find(intent.topic(), intent.name())
        .orElseThrow(() ->
            new StoreException(
                StoreException.Code.UNKNOWN_DESTINATION,
                intent.topic() + " or the subscription was removed while subscribing."));
  }

  @Override
  public boolean unsubscribe(Destination topic, Bytes name) {
    Receipt receipt = gateway.execute(new Intent.Unsubscribe(nonNull(topic), nonNull(name)));
    return receipt.appliedCount() == 1;
  }

  @Override
  public Optional<SubscriptionInfo> find(Destination topic, Bytes name) {
    return gateway.reading(() ->
        view(topic)
            .flatMap(view ->
                visible
                    .subscription(view.id(), name)
                    .map(subscription -> subscription.toInfo(current(view)))));
  }

  /** Reads the topic again after the subscription, so that the pending count is never negative. */
  private DestinationView current(DestinationView view) {
    return visible.find(view.id()).orElse(view);
  }

  @Override
  public List<SubscriptionInfo> list(Destination topic) {
    return gateway.reading(() ->
        view(topic)
            .map(view ->
                visible.subscriptions(view.id()).stream()
                    .map(subscription -> subscription.toInfo(current(view)))
                    .toList())
            .orElse(List.of()));
  }

  @Override
  public Page<StoredMessage> browse(Destination topic, Bytes name, PageRequest request) {
    return gateway.reading(() -> {
      Optional<DestinationView> view = view(topic);
      Optional<Visible.SubscriptionView> subscription =
          view.flatMap(found -> visible.subscription(found.id(), name));
      if (subscription.isEmpty()) {
        return NOTHING;
      }
      long from = Math.max(request.afterSequence(), subscription.get().record().settledThrough());
      PageRequest unsettled =
          new PageRequest(request.lane(), from, request.limit(), request.maxBytes());
      return messages.page(view.get(), unsettled, subscription.get()::nextPending);
    });
  }

  @Override
  public boolean isPending(Destination topic, Bytes name, long sequence) {
    return gateway.reading(() -> {
      Optional<DestinationView> view = view(topic);
      return sequence > 0
          && view.flatMap(found -> visible.subscription(found.id(), name))
              .filter(subscription -> subscription.nextPending(sequence) == sequence)
              .isPresent()
          && messages.exists(new Position(view.get().id(), 0, sequence));
    });
  }

  private static <T> T nonNull(T value) {
    return Objects.requireNonNull(
        value, "The topic, name, data and start of a subscription must not be null");
  }

  private Optional<DestinationView> view(Destination topic) {
    return visible.find(topic);
  }
}
