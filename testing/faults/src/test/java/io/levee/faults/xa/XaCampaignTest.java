package io.levee.faults.xa;

import static io.levee.faults.ShortCampaign.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Campaigns;
import io.levee.faults.Command;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The short forms of the campaigns with {@link XaOrders}. */
@Tag("slow")
@Tag("harnesses")
class XaCampaignTest {

  /** A short maximum run time, because the run waits for an order that exceeds it. */
  private static final String CONSUMER =
      "consumer-xa --rounds=2 --database=h2 --max-run-millis=1000 --attempts=6";

  @Test
  void aForcedOutcomeIsForgottenOnBothRigs() {
    assertThat(run("xa-crashes --rounds=2 --only=forced-commit"))
        .contains("rigs: broker=1 store=1");
  }

  @Test
  void bothResourcesAgreeAtEveryStepOfATwoPhaseCommit() {
    assertThat(run("cluster-xa --rounds=1")).contains("clients: at-the-kill=72");
  }

  /** In this series of four rounds, some connections fail over three times. */
  @ParameterizedTest
  @ValueSource(strings = {"exactly-once", "exactly-once-delayed --logins"})
  void eachOrderIsBookedOnceThroughKillsAndTimeouts(String campaign) {
    assertThat(run(campaign + " --topology=standby --database=h2 --rounds=12 --from=8"))
        .contains("faults: kill=3 manager-kill=1 timeout=", "timed-out=");
  }

  @Test
  void theEmbeddedConsumerBooksEachOrderOnceThroughKills() {
    assertThat(run(CONSUMER)).contains("kills: all=2");
  }

  @Test
  void aRowThatIsCommittedOutsideXaIsFoundTwice() {
    assertThat(run(Campaigns.all(), Command.BAD, CONSUMER + " --outside-xa"))
        .contains("DOUBLED consumed twice");
  }
}
