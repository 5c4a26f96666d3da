package io.levee.faults.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.shared.Finding.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class OracleTest {

  @Test
  void acceptsConfirmedSendsAndAcknowledgements() {
    assertThat(compare("FOUND a,FOUND b,SENDING c,SENT c,ACKNOWLEDGING a,ACKNOWLEDGED a", "b", "c"))
        .isEmpty();
  }

  @Test
  void acceptsEitherOutcomeOfAnUnconfirmedOperation() {
    String former = "FOUND a,ACKNOWLEDGING a,SENDING b";
    assertThat(compare(former)).isEmpty();
    assertThat(compare(former, "a", "b")).isEmpty();
  }

  @Test
  void findsLostMessagesOfThisAndEarlierOwners() {
    assertThat(compare("FOUND a,FOUND b,SENDING c,SENT c", "b"))
        .containsExactly(new Finding(Kind.LOST, 2, "a c"));
  }

  @Test
  void findsAnAcknowledgedMessageThatIsStoredAgain() {
    assertThat(compare("FOUND a,ACKNOWLEDGING a,ACKNOWLEDGED a", "a"))
        .containsExactly(new Finding(Kind.RESURRECTED, 1, "a"));
  }

  @Test
  void findsAMessageThatOneOwnerConsumedTwice() {
    assertThat(compare("FOUND a,ACKNOWLEDGING a,ACKNOWLEDGED a,ACKNOWLEDGING a,ACKNOWLEDGED a"))
        .containsExactly(new Finding(Kind.RESURRECTED, 1, "a"));
  }

  @Test
  void findsMessagesThatReturnFromAnEarlierOwner() {
    assertThat(compare("FOUND a,ACKNOWLEDGING y,ACKNOWLEDGED y", "a", "x"))
        .containsExactly(new Finding(Kind.UNEXPECTED, 2, "x y"));
  }

  @Test
  void findsDuplicates() {
    assertThat(compare("FOUND a", "a", "a")).containsExactly(new Finding(Kind.DUPLICATED, 1, "a"));
  }

  @Test
  void findsDamagedBodiesAndCountsEachDeadLetterOnce() {
    History former = history("FOUND a,DEAD_LETTERED x");
    History successor = history("FOUND a,DAMAGED a,DEAD_LETTERED x,DEAD_LETTERED y");
    assertThat(Oracle.compare(former, successor))
        .containsExactly(
            new Finding(Kind.DAMAGED, 1, "a"), new Finding(Kind.DEAD_LETTERED, 1, "y"));
  }

  @Test
  void anyFindingFailsTheRunButCountsDoNot() {
    Tally lab = new Tally();
    lab.add("JVM crashes of former owners", 1);
    assertThat(lab.isGood()).isTrue();

    lab.add(new Finding(Kind.LOST, 1, "a"));
    Tally total = new Tally();
    total.addAll(lab);
    assertThat(total.isGood()).isFalse();
  }

  private static List<Finding> compare(String formerReports, String... found) {
    History successor = new History();
    for (String id : found) {
      successor.add(Report.FOUND.line(id));
    }
    return Oracle.compare(history(formerReports), successor);
  }

  private static History history(String reports) {
    History history = new History();
    for (String report : reports.split(",", -1)) {
      history.add("@" + report);
    }
    return history;
  }
}
