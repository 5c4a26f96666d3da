package io.levee.faults.xa;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A few crash rounds from a random seed, which is printed. The crash points are in protocol order,
 * so a stride visits every kind of them.
 */
class XaCrashesTest {

  private static final Path TARGET = Path.of("target");

  @Test
  @Tag("slow")
  void theStoreAndTheDatabaseAgreeWhereverAProcessDies() throws Exception {
    assertThat(failedRounds(Rig.STORE, 9, 3)).isZero();
  }

  @Test
  @Tag("slow")
  @Tag("harnesses")
  void theBrokerAndTheDatabaseAgreeWhereverAProcessDies() throws Exception {
    assertThat(failedRounds(Rig.BROKER, 3, 9)).isZero();
  }

  private static int failedRounds(Rig rig, int rounds, int stride) throws Exception {
    Path work = Files.createTempDirectory(TARGET, "xa-crashes-");
    return new XaCrashCampaign(List.of(rig), work, TARGET.resolve("bad-rounds"), System.out)
        .run(new Random().nextInt(1_000_000), stride, rounds, 3);
  }
}
