package io.levee.activemq.queue;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.ReadPause;
import io.levee.activemq.destination.UnreadMessages;
import io.levee.store.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.slf4j.Logger;

/**
 * Finds each consumer's messages in the store, once one has rejected a page that cannot grow.
 * ActiveMQ dispatches only from the page, and reads no further while that is full.
 *
 * <p>The page's stored messages then go back to the store. In each round of dispatch, a {@link
 * Pass} reads on from where each {@link SelectorScan} has stopped. The search ends when the backlog
 * is gone, or when any consumer would take any message. Only the queue's own round calls it, except
 * for {@link #end}.
 */
final class Lookahead {

  private static final Logger LOG = PlainLogger.of(Lookahead.class);

  /** Limits the selections without a consumer to 1,024, or fewer if they have deferred groups. */
  private static final int MAX_IDLE_WEIGHT = 16_384;

  private final LeveeQueue queue;
  private final BacklogCursor backlog;
  private final ReadPause pause = new ReadPause();

  /** The least recently used one is first. */
  private final Map<SelectorScan.Key, SelectorScan> selections =
      new LinkedHashMap<>(16, 0.75f, true);

  /** For each priority, the sequence that the shared read of the backlog has reached. */
  private final long[] sweeps = new long[UnreadMessages.HIGHEST_PRIORITY + 1];

  private Position damaged;
  private boolean running;

  Lookahead(LeveeQueue queue, BacklogCursor backlog) {
    this.queue = queue;
    this.backlog = backlog;
  }

  /** The filter of a network bridge can accept a message that it has rejected before. */
  static boolean isBridge(Subscription consumer) {
    return consumer.getConsumerInfo().getAdditionalPredicate() != null;
  }

  /** Serves the consumers that have room for a moment, and wakes the queue if there is more. */
  void search() throws Exception {
    if (running) { // a consumer in this JVM has answered on the thread of a pass
      queue.wake.run();
      return;
    }
    running = true;
    try {
      if (!backlog.isSearching()) {
        begin();
      }
      runPass();
    } catch (DamagedMessageException e) {
      damaged = e.position().orElseThrow();
      pause.begin(this, e, queue.wake);
      queue.wake.run(); // for the messages before it
    } catch (IOException | SuppressReplyException e) {
      if (!queue.stored.gate().endsWithReopening(e)) {
        throw e;
      }
      LOG.debug("Cannot look ahead in {} until the store is reopened", queue.stored, e);
    } finally {
      running = false;
    }
  }

  private void begin() throws IOException {
    selections.clear();
    queue.paged.locked(() -> {
      queue.paged.giveBackWaiting(false);
      backlog.unread.takeReturns(true);
      backlog.setSearching(true, false);
    });
  }

  /** Lets the page take over again. The caller holds the queue's locks. */
  void end() throws IOException {
    if (backlog.isSearching()) {
      if (!backlog.unread.isEmpty()) {
        backlog.giveBackCached(true); // they are the newest
      }
      backlog.setSearching(false, false);
      backlog.unread.takeReturns(false);
    }
  }

  private void runPass() throws Exception {
    Map<SelectorScan.Key, List<Subscription>> consumers =
        queue.getConsumers().stream()
            .filter(each -> !each.isBrowser())
            .collect(
                Collectors.groupingBy(
                    SelectorScan.Key::of, LinkedHashMap::new, Collectors.toList()));
    long returns = backlog.unread.returns();
    rewind(backlog.unread.takeReturns(true), consumers);
    List<Demand> demands = demands(consumers);
    Pass pass =
        new Pass(
            queue,
            backlog,
            sweeps,
            returns,
            Optional.ofNullable(pause.isActive() ? damaged : null));
    boolean anyAtEnd = pass.run(demands);
    queue.paged.locked(() -> {
      if (backlog.unread.isEmpty()
          ? pass.leftNothing()
          : pass.hasDispatched() && takeAnything(consumers)) {
        end();
        selections.clear();
        queue.wake.run();
      } else if (backlog.isSearching()) {
        backlog.setSearching(true, anyAtEnd);
        if (!pass.leftNothing()) {
          backlog.giveBackCached(false);
        }
      }
    });
  }

  private boolean takeAnything(Map<SelectorScan.Key, List<Subscription>> consumers) {
    SelectorScan plain = selections.get(SelectorScan.Key.ANY);
    return (plain == null || !plain.defersGroups())
        && consumers.entrySet().stream()
            .allMatch(each ->
                each.getKey().equals(SelectorScan.Key.ANY) || isBridge(each.getValue().getFirst()));
  }

  /**
   * Takes each selection back to the first returned message that it may match. Were all to go back,
   * a consumer that keeps returning an early message would keep the others from getting anywhere.
   */
  private void rewind(
      UnreadMessages.Returns returns, Map<SelectorScan.Key, List<Subscription>> consumers)
      throws IOException {
    try {
      for (Position at : selections.isEmpty() ? List.<Position>of() : returns.listed()) {
        Optional<MessageEvaluationContext> message =
            Optional.ofNullable(queue.reread(at)).map(each -> Demand.context(queue, each));
        selections.forEach((key, selection) -> {
          List<Subscription> own = key.consumer() == null ? consumers.get(key) : null;
          if (own == null || message.isEmpty() || Demand.matches(own.getFirst(), message.get())) {
            selection.rewind(at.sequence());
          }
        });
      }
    } catch (UncheckedIOException e) {
      selections.clear();
      throw e.getCause();
    }
    if (returns.unlistedFrom() < Long.MAX_VALUE) {
      selections.values().forEach(each -> each.rewind(returns.unlistedFrom()));
    }
  }

  private List<Demand> demands(Map<SelectorScan.Key, List<Subscription>> consumers) {
    int known = selections.size();
    List<Demand> demands = new ArrayList<>();
    consumers.forEach((key, same) -> {
      List<Subscription> withRoom = same.stream().filter(queue::hasRoom).toList();
      if (!withRoom.isEmpty()) {
        SelectorScan selection = selections.computeIfAbsent(key, SelectorScan::new);
        if (isBridge(withRoom.getFirst()) && !selection.restartIfOld()) {
          queue.retry.request();
        }
        demands.add(new Demand(queue, selection, withRoom));
      }
    });
    if (selections.size() > known) {
      forgetIdle(consumers);
    }
    return demands;
  }

  private void forgetIdle(Map<SelectorScan.Key, List<Subscription>> consumers) {
    int weight = 0;
    for (var each : List.copyOf(selections.entrySet()).reversed()) {
      if (!consumers.containsKey(each.getKey())) {
        weight += each.getValue().weight();
        if (weight > MAX_IDLE_WEIGHT) {
          selections.remove(each.getKey());
        }
      }
    }
  }
}
