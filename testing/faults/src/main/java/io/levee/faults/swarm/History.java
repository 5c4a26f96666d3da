package io.levee.faults.swarm;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The transactions of a seed in commit order, and so each state that its store has had. */
final class History {

  private static final Confirmation UNANSWERED = new Confirmation(0, Long.MAX_VALUE, 0, List.of());
  private static final int MAX_LISTED = 5;

  private static final class Step {
    final Transaction transaction;
    final List<Seen> received;
    final List<Seen> sent = new ArrayList<>();
    Confirmation answer;
    boolean inDoubt;

    Step(Transaction transaction, List<Seen> received, Optional<Confirmation> answer) {
      this.transaction = transaction;
      this.received = received;
      this.answer = answer.orElse(UNANSWERED);
      this.inDoubt = answer.isEmpty();
    }

    /** Computed late, because only a seed with an archive needs it. */
    List<Seen> sent() {
      if (sent.isEmpty()) {
        for (Transaction.Send send : transaction.sends()) {
          long digest = Bodies.digest(Bodies.body(send.id(), send.size()));
          sent.add(new Seen(send.queue(), send.id(), digest));
        }
      }
      return sent;
    }

    /** {@code stored} has the messages that the store has, or had after this step. */
    boolean isApplied(Set<Integer> stored) {
      return transaction.sends().isEmpty()
          ? received.stream().noneMatch(seen -> stored.contains(seen.id()))
          : stored.contains(transaction.sends().get(0).id());
    }
  }

  private final List<Step> steps = new ArrayList<>();

  /** Records a transaction. Without an answer it is in doubt until {@link #adopt}. */
  void add(Transaction transaction, List<Seen> received, Optional<Confirmation> answer) {
    steps.add(new Step(transaction, received, answer));
  }

  /** Puts the buffered commits after the last synced one in doubt, as a power cut does. */
  void doubtUnsynced(Oracle oracle) {
    for (int i = steps.size() - 1; i >= 0; i--) {
      Step step = steps.get(i);
      if (step.transaction.buffered()) {
        step.inDoubt = true;
        oracle.doubt(step.transaction, step.received);
      } else if (!step.inDoubt) {
        return;
      }
    }
  }

  /** Takes the store's content, and drops the transactions in doubt that did not take effect. */
  void adopt(List<Seen> content, long nowMillis) {
    Set<Integer> stored = new HashSet<>();
    content.forEach(seen -> stored.add(seen.id()));
    for (int i = steps.size() - 1; i >= 0; i--) {
      Step step = steps.get(i);
      if (step.inDoubt && !step.isApplied(stored)) {
        steps.remove(i);
        continue;
      }
      if (step.answer.equals(UNANSWERED)) {
        step.answer = new Confirmation(0, nowMillis, 0, List.of());
      }
      step.inDoubt = false;
      step.received.forEach(seen -> stored.add(seen.id()));
    }
  }

  /**
   * Returns how {@code content} differs from the state after {@code commit}, if it does. Where
   * transactions have no commit number, the state after any of them that fits the times will do.
   *
   * @param content in the order of each queue
   * @param committedMillis no transaction that began later may have taken effect
   * @param untilMillis each transaction that ended earlier must have
   */
  Optional<String> compare(
      List<Seen> content, long commit, long committedMillis, long untilMillis) {
    int fewest = 0;
    int most = steps.size();
    for (int i = 0; i < steps.size(); i++) {
      Confirmation answer = steps.get(i).answer;
      if ((answer.commit() > 0 && answer.commit() <= commit)
          || answer.endedMillis() < untilMillis) {
        fewest = i + 1;
      }
      if (answer.commit() > commit || answer.beganMillis() > committedMillis) {
        most = Math.min(most, i);
      }
    }
    List<Seen> actual = byQueue(content);
    for (int count = fewest; count <= most; count++) {
      if (stateAfter(count).equals(actual)) {
        return Optional.empty();
      }
    }
    List<Seen> expected = stateAfter(fewest);
    return Optional.of(
        "instead of the state after %d to %d transactions: it lacks %s and adds %s"
            .formatted(fewest, most, without(expected, actual), without(actual, expected)));
  }

  private List<Seen> stateAfter(int count) {
    Map<Integer, Seen> state = new TreeMap<>();
    for (Step step : steps.subList(0, count)) {
      step.sent().forEach(seen -> state.put(seen.id(), seen));
      step.received.forEach(seen -> state.remove(seen.id()));
    }
    return byQueue(List.copyOf(state.values()));
  }

  private static List<Seen> byQueue(List<Seen> messages) {
    return messages.stream().sorted(Comparator.comparing(Seen::queue)).toList();
  }

  private static List<Integer> without(List<Seen> messages, List<Seen> others) {
    Set<Seen> excluded = new HashSet<>(others);
    return messages.stream()
        .filter(seen -> !excluded.contains(seen))
        .map(Seen::id)
        .limit(MAX_LISTED)
        .toList();
  }
}
