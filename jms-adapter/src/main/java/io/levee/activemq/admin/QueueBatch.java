package io.levee.activemq.admin;

import io.levee.activemq.admin.EditTransaction.Route;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.limit.ReportedSize;
import io.levee.activemq.queue.QueueClaims;
import io.levee.activemq.queue.QueueClaims.Reach;
import io.levee.activemq.schema.Origin;
import io.levee.leveldb.edit.Editor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/**
 * Moves, copies or removes messages of a running queue in one commit, for the {@code levee} command
 * and for JMX. It sends the copies first and claims the originals last, because later messages can
 * overtake a claimed one.
 */
final class QueueBatch {

  static final int MAX_MESSAGES = 1_000;
  static final long MAX_BYTES = 4 << 20;

  /** What has become of a message. Only with {@link #DONE} has it left the queue. */
  enum Outcome {
    UNTRIED,
    DONE,
    COPIED,
    EXPIRED,
    /** The copy would not have arrived, for the {@link Item#reason}. */
    DROPPED,
    REFUSED,
    /** A consumer has it, or it is no longer where it was found. */
    MISSED
  }

  /** A message, and its target unless it is only removed. */
  static final class Item {
    final Message message;
    final Optional<ActiveMQDestination> target;

    /** What the target gets a copy of. It differs from the message for a correction. */
    Message content;

    Outcome outcome = Outcome.UNTRIED;
    String reason;
    Exception refusal;

    /** Whether it is removed although a consumer has it. */
    boolean dispatched;

    Item(Message message, Optional<ActiveMQDestination> target) {
      this.message = message;
      this.content = message;
      this.target = target;
    }
  }

  private final Queue queue;
  private final QueueStoreAdapter store;
  private final ConnectionContext context;
  private final Route route;
  private final Editor.Client client;

  QueueBatch(
      Queue queue,
      QueueStoreAdapter store,
      ConnectionContext context,
      Route route,
      Editor.Client client) {
    this.queue = queue;
    this.store = store;
    this.context = context;
    this.route = route;
    this.client = client;
  }

  /**
   * Sets the outcome of each item. Their ids must differ. A move or copy through JMX ends at a
   * refusal, and the later items are not tried.
   *
   * @param reach not {@link Reach#DISPATCHED_TOO} for a move, because a consumer may still process
   *     the message
   */
  void apply(List<Item> items, Reach reach) throws Exception {
    requireRoom(items);
    Origin source = Origin.of(queue.getActiveMQDestination());
    try (QueueClaims claims = new QueueClaims(queue, store)) {
      for (List<Item> rest = items; !rest.isEmpty(); ) {
        try (EditTransaction transaction = new EditTransaction(source, store, context, route)) {
          List<Item> tried = rest;
          List<Item> sent = ReportedSize.withoutGrowth(() -> resend(tried, transaction));
          client.requireWaiting();
          rest = transaction.isSpoiled() || route == Route.COPY ? sent : claim(sent, claims, reach);
          // Otherwise it has a copy too many, and the next transaction is without that.
          if (!transaction.isSpoiled() && sent.stream().noneMatch(QueueBatch::hasStrayCopy)) {
            commit(rest, transaction, claims);
            return;
          }
        }
      }
    }
  }

  private static boolean hasStrayCopy(Item sent) {
    return sent.target.isPresent() && sent.outcome == Outcome.MISSED;
  }

  /** Returns the items that may leave the queue. */
  private List<Item> resend(List<Item> items, EditTransaction transaction) throws IOException {
    List<Item> sent = new ArrayList<>();
    for (Item item : items) {
      try {
        if (item.target.isPresent() && item.content.isExpired()) {
          item.outcome = Outcome.EXPIRED;
          continue;
        }
        item.reason = item.target.isEmpty() ? null : send(item, transaction).orElse(null);
        if (item.reason == null) {
          sent.add(item);
        } else {
          item.outcome = Outcome.DROPPED;
        }
      } catch (Exception e) {
        requireRoom(List.of(item));
        item.outcome = Outcome.REFUSED;
        item.refusal = e;
        if (route == Route.FORWARDED || route == Route.COPY) {
          break;
        }
      }
    }
    return sent;
  }

  private Optional<String> send(Item item, EditTransaction transaction) throws Exception {
    ActiveMQDestination target = item.target.orElseThrow();
    return route == Route.COPY
        ? transaction.sendCopy(item.message, target)
        : transaction.resend(item.content, target);
  }

  void requireRoom(Collection<Item> items) throws IOException {
    if (items.stream().anyMatch(item -> item.target.isPresent() && item.message.isPersistent())) {
      EditTransaction.requireRoom(context.getBroker());
    }
  }

  private static List<Item> claim(List<Item> items, QueueClaims claims, Reach reach)
      throws ReflectiveOperationException {
    claims.take(items.stream().map(item -> item.message).toList(), reach);
    List<Item> claimed = new ArrayList<>();
    for (Item item : items) {
      item.dispatched = reach == Reach.DISPATCHED_TOO && claims.isPagedIn(item.message);
      if (item.dispatched || claims.has(item.message)) {
        claimed.add(item);
      } else {
        item.outcome = Outcome.MISSED;
      }
    }
    return claimed;
  }

  private void commit(List<Item> items, EditTransaction transaction, QueueClaims claims)
      throws IOException {
    if (items.isEmpty()) {
      return;
    }
    if (route == Route.COPY) {
      transaction.commit(client);
      items.forEach(item -> item.outcome = Outcome.COPIED);
      return;
    }
    for (Item item : items) {
      transaction.remove(queue, item.message);
    }
    client.requireWaiting();
    transaction.commit(client);
    for (Item item : items) {
      if (item.dispatched) {
        item.outcome = claims.dropDispatched(item.message) ? Outcome.DONE : Outcome.MISSED;
      } else {
        claims.removed(item.message);
        item.outcome = Outcome.DONE;
      }
    }
  }
}
