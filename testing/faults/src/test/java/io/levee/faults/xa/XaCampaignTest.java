package io.levee.faults.xa;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Campaigns;
import io.levee.faults.Command;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The short forms of the campaigns with {@link XaOrders}. */
@Tag("slow")
@Tag("harnesses")
class XaCampaignTest {

  /** A short maximum run time, because the run waits for an order that exceeds it. */
  private static final String CONSUMER =
      "consumer-xa --rounds=2 --database=h2 --max-run-millis=1000 --attempts=6";

  private static String run(int status, String command) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    String line = command + " --seed=" + Long.getLong("levee.faults.seed", 1);
    int exit =
        Command.run(
            Campaigns.all(), List.of(line.split(" ")), new PrintStream(output, true, UTF_8));
    assertThat(exit).as(output.toString(UTF_8)).isEqualTo(status);
    return output.toString(UTF_8);
  }

  @Test
  void aForcedOutcomeIsForgottenOnBothRigs() {
    assertThat(run(Command.GOOD, "xa-crashes --rounds=2 --only=forced-commit"))
        .contains("rigs: broker=1 store=1");
  }

  @Test
  void bothResourcesAgreeAtEveryStepOfATwoPhaseCommit() {
    assertThat(run(Command.GOOD, "cluster-xa --rounds=1")).contains("clients: at-the-kill=72");
  }

  /** In this series of four rounds, some connections fail over three times. */
  @ParameterizedTest
  @ValueSource(strings = {"exactly-once", "exactly-once-delayed --logins"})
  void eachOrderIsBookedOnceThroughKillsAndTimeouts(String campaign) {
    assertThat(
            run(Command.GOOD, campaign + " --topology=standby --database=h2 --rounds=12 --from=8"))
        .contains("faults: kill=3 manager-kill=1 timeout=", "timed-out=");
  }

  @Test
  void theEmbeddedConsumerBooksEachOrderOnceThroughKills() {
    assertThat(run(Command.GOOD, CONSUMER)).contains("kills: all=2");
  }

  @Test
  void aRowThatIsCommittedOutsideXaIsFoundTwice() {
    assertThat(run(Command.BAD, CONSUMER + " --outside-xa")).contains("DOUBLED consumed twice");
  }

  @ParameterizedTest
  @CsvSource({
    "exactly-once --topology=ring, --topology needs",
    "consumer-xa-events --only=flood, has no fault flood",
    "consumer-xa-events --database=h2, postgresql|mariadb",
    "consumer-xa-events --outside-xa, has no option"
  })
  void rejectsABadOption(String command, String message) {
    assertThat(run(Command.CANNOT_RUN, command)).contains(message);
  }
}
