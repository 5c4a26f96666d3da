package io.levee.load;

import io.levee.load.Scenario.Destination;
import io.levee.load.Scenario.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Counts the inversions that one consumer sees, in each order that timing cannot change. */
final class Order {

  /** The expiry scan pages in up to 400 messages of a queue during a fill, and a consumer 200. */
  private static final int PAGED_IN_EARLY = 600;

  private final List<Message> received = new ArrayList<>();
  private final boolean byProducer;
  private final boolean byGroup;
  private final boolean byPriority;
  private final int tolerance;

  /** Must be created before the consumer changes {@code ledger}. */
  Order(Destination destination, Ledger ledger, boolean alone, boolean duringFill) {
    boolean undisturbed = alone && !ledger.shuffled;
    boolean untouched = !duringFill && !ledger.consumed;
    // Which messages a retry moves depends on what the expiry scan had paged in.
    boolean reordered = ledger.retried && destination.isPrioritized();
    byProducer = undisturbed && !reordered;
    byGroup = (untouched && !reordered) || destination.isBlocked();
    byPriority = undisturbed && untouched && destination.isPrioritized();
    tolerance = ledger.scannedEarly && !destination.isTopic() ? PAGED_IN_EARLY : 0;
  }

  void add(Message message) {
    received.add(message);
  }

  /** {@code waiting} has the messages that the consumer has left. */
  void report(Stream<Message> waiting, Outcome outcome) {
    if (byProducer) {
      outcome.producerInversions = inversions(received, m -> List.of(m.producer(), m.priority()));
    }
    if (byGroup) {
      outcome.groupInversions =
          inversions(
              received.stream().filter(message -> message.group() > 0).toList(),
              m -> List.of(m.producer(), m.priority(), m.group(), m.kind()));
    }
    if (byPriority) {
      // Non-persistent messages have a cursor of their own, which spools without priorities.
      int highest = waiting.filter(Message::persistent).mapToInt(Message::priority).max().orElse(0);
      int inversions = 0;
      for (int i = received.size() - 1; i >= 0; i--) {
        if (received.get(i).persistent()) {
          inversions += received.get(i).priority() < highest ? 1 : 0;
          highest = Math.max(highest, received.get(i).priority());
        }
      }
      outcome.priorityInversions = inversions;
      outcome.priorityTolerance = tolerance;
    }
  }

  private static int inversions(List<Message> messages, Function<Message, List<Integer>> key) {
    Map<List<Integer>, Integer> latest = new HashMap<>();
    int inversions = 0;
    for (Message message : messages) {
      inversions +=
          latest.merge(key.apply(message), message.id(), Math::max) > message.id() ? 1 : 0;
    }
    return inversions;
  }
}
