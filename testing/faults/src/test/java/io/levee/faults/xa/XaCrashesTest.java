package io.levee.faults.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Command;
import io.levee.faults.ShortCampaign;
import io.levee.faults.harness.Campaign;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A few crash rounds from a random seed, which is printed. The crash points are in protocol order,
 * so a stride visits every kind of them.
 */
class XaCrashesTest {

  @Test
  @Tag("slow")
  void theStoreAndTheDatabaseAgreeWhereverAProcessDies() {
    run("store", 9, 3);
  }

  @Test
  @Tag("slow")
  @Tag("harnesses")
  void theBrokerAndTheDatabaseAgreeWhereverAProcessDies() {
    run("broker", 3, 9);
  }

  private static void run(String rig, int rounds, int stride) {
    int seed = new Random().nextInt(1_000_000);
    Campaign<Database> campaign =
        XaCampaigns.crashes()
            .plan(
                (round, points, _) -> List.of(points.get((seed + round * stride) % points.size())));

    String output =
        ShortCampaign.run(
            List.of(campaign),
            Command.GOOD,
            "xa-crashes --rig=%s --rounds=%d --jobs=3 --seed=%d".formatted(rig, rounds, seed));

    assertThat(output).contains(rounds + " good rounds");
  }
}
