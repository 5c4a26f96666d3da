package io.levee.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.harness.Run.Tally;
import io.levee.faults.history.Event;
import io.levee.faults.history.HistoryCase;
import io.levee.faults.history.Item;
import io.levee.faults.history.Rule;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A history is a list of transactions. Each has its outcome (C, R or U), and items that it sends
 * (+) or receives (-). An item is a queue, a producer and a number. The queue o is ordered, m may
 * repeat, v may vanish, and the others have no rule.
 */
class DeliveryTest extends HistoryCase {
  private static final Map<Character, Event> OUTCOMES =
      Map.of('C', Event.COMMITTED, 'R', Event.ROLLED_BACK, 'U', Event.UNKNOWN);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "redelivery after failed commits, C+op1+op2 R-op1 U-op1-op2 C-op1-op2, ''",
    "both outcomes of an unknown commit, U+op1+op2 U+op3+op4 U-op1-op2, ''",
    "any order between producers, C+oq1 C+op2 C-op2-oq1, ''",
    "any order without the rule, C+ap1+ap2 C-ap2 C-ap1, ''",
    "a stale copy at a competing consumer, C+ap1 C-ap1 R-ap1, ''",
    "the same after an unknown commit, C+ap1 U-ap1 R-ap1, ''",
    "an allowed repeat, C+mp1 C-mp1 C-mp1, ''",
    "an allowed loss, C+vp1+vp2 C-vp2, ''",
    "an unknown XA commit that took effect, C+ap1 U-ap1+bx1+rx1 C-bx1-rx1, ''",
    "one that did not, C+ap1 U-ap1+bx1+rx1 C-ap1+by1+ry1 C-by1-ry1, ''",
    "a lost send, C+op1 C+op2 C-op2, LOST o/p#1",
    "a loss in one of two subscriptions, C+op1+ap1 C-op1, LOST a/p#1",
    "a loss after a rollback, U+op1 R-op1, LOST o/p#1",
    "a rollback that consumed, C+op1 U-op1 R-op1, LOST o/p#1",
    "an order consumed without effects, C+ap1 U-ap1+bx1+rx1, LOST a/p#1",
    "a message stored twice, C+op1 C-op1-op1, DOUBLED o/p#1",
    "an undone acknowledgement, C+op1 C-op1 U-op1, DOUBLED o/p#1",
    "an order processed twice, C+ap1 U-ap1+bx1 C-ap1+by1 C-bx1-by1, DOUBLED a/p#1",
    "a repeat of what may only vanish, C+vp1 C-vp1 C-vp1, DOUBLED v/p#1",
    "a loss of what may only repeat, C+mp1, LOST m/p#1",
    "a reordering, C+op1 C+op2 C-op2 C-op1, OUT_OF_ORDER o/p#1",
    "a rolled-back send that arrived, R+op1 C-op1, PHANTOM o/p#1",
    "a message in another queue, C+op1 C-op1 C-ap1, PHANTOM a/p#1",
    "half of an unknown send, U+op1+ap2 C-op1, TORN a/p#2",
    "a row without its invoice, C+ap1 U-ap1+bx1+rx1 C-rx1, TORN b/x#1",
    "half of an unknown acknowledgement, C+op1+op2 U-op1-op2 C-op2, TORN o/p#2"
  })
  void findsEachBrokenPromise(String name, String transactions, String expected) {
    assertThat(describe(replay(transactions).violations())).isEqualTo(expected);
  }

  @Test
  void aMessageCountsAsLostOnlyAtTheEnd() {
    assertThat(describe(replay("C+op1 R+op2 C-op2").violationsSoFar())).isEqualTo("PHANTOM o/p#2");
  }

  @Test
  void countsWhichUnknownOutcomesTookEffect() {
    Tally tally = new Tally();
    replay("U+op1 U+op2 U-op1 U-op1").count(tally);

    assertThat(tally.toString()).contains("unknown-applied=2 unknown-not-applied=2");
  }

  private static String describe(List<Delivery.Violation> violations) {
    return violations.stream()
        .map(each -> each.finding() + " " + each.item())
        .collect(Collectors.joining(", "));
  }

  private Delivery replay(String transactions) {
    history.declare("o", Rule.ORDERED);
    history.declare("m", Rule.AT_LEAST_ONCE);
    history.declare("v", Rule.AT_MOST_ONCE);
    for (String text : transactions.split(" ", -1)) {
      String id = history.begin("client", Event.SEND, List.of());
      for (int at = 1; at < text.length(); at += 4) {
        char[] step = text.substring(at).toCharArray();
        Item item = new Item("" + step[1], "" + step[2], step[3] - '0');
        history.write("client", id, step[0] == '+' ? Event.SEND : Event.RECEIVE, List.of(item));
      }
      history.end("client", id, OUTCOMES.get(text.charAt(0)));
    }
    return new Delivery(history);
  }
}
