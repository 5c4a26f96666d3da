package io.levee.faults.cluster.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.exactlyonce.FinalState.DeadLetter;
import io.levee.faults.cluster.exactlyonce.database.Booking;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerMain;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Of the seven orders here, 2, 4 and 6 share the row, and 7 is poison. */
class ConsumerOracleTest {

  private static final DeadLetter POISON = new DeadLetter(7, ConsumerMain.BAD_ORDER);

  @Test
  void theSharedRowMustCountItsBookedOrders() {
    assertThat(violations(6, 3, POISON)).isEmpty();
    assertThat(violations(6, 2, POISON)).singleElement().asString().contains("counts 2 updates");
    assertThat(violations(6, 4, POISON)).singleElement().asString().contains("counts 4 updates");
  }

  @Test
  void onlyPoisonMayBeDeadLettered() {
    assertThat(violations(5, 2, POISON, new DeadLetter(6, "timed out")))
        .containsExactly("order 6 dead-lettered: timed out");
  }

  @Test
  void poisonMustBeDeadLettered() {
    assertThat(violations(6, 3)).singleElement().asString().startsWith("order 7 lost");
  }

  @Test
  void lateJobsAndLingeringBranchesFailARun() {
    ConsumerTally tally = new ConsumerTally(true);
    tally.returned("prompt", Duration.ofSeconds(10), Duration.ofSeconds(30));
    tally.returned("stalled", Duration.ofSeconds(11), Duration.ofSeconds(11));
    tally.returned("lingering", Duration.ofSeconds(1), Duration.ofSeconds(31));

    assertThat(tally.violations())
        .containsExactly(
            "stalled: jobs resumed after 11000 ms; the limit is 10 s",
            "lingering: the prepared branches ended after 31000 ms; the limit is 30 s");
    assertThat(tally.toString()).contains("slowest-resume-ms=11000 slowest-recovery-ms=31000");
  }

  private static List<String> violations(int booked, long sharedCount, DeadLetter... letters) {
    List<Booking> rows =
        LongStream.rangeClosed(1, booked).mapToObj(n -> new Booking(n, n + " attempt 1")).toList();
    FinalState state = new FinalState(7, List.of(), rows, rows, List.of(letters), Set.of());
    return ConsumerAudit.judge(state, sharedCount).violations();
  }
}
