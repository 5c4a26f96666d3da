package io.levee.faults;

import static io.levee.faults.ShortCampaign.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.embedded.AimedCut;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A few rounds of the store's campaigns. Only the power cuts need root. */
@Execution(ExecutionMode.CONCURRENT) // an I/O error can leave a store idle for 20 s
@Tag("slow")
@Tag("harnesses")
class ShortCampaignsTest {

  @Test
  void kills() {
    assertThat(run("kill --rounds 10")).contains("in-commits=", "in-delivery=1", "broker=");
  }

  @Test
  void powerCutsFollowEachKindOfConfirmation() throws IOException, InterruptedException {
    assertThat(ShortCampaign.runScript("power-cut --rounds 20 --only after --jobs 1"))
        .contains("20 good rounds")
        .contains(Stream.of(AimedCut.all()).map(cut -> cut + "=1").toList());
  }

  @Test
  void damage() {
    assertThat(run("damage --rounds 80")).contains("reported-refused=", " right=");
  }

  @Test
  void backups() {
    assertThat(run("backup --rounds 3")).contains("own-process", "other-process");
  }

  @Test
  void ioErrors() throws IOException, InterruptedException {
    assertThat(ShortCampaign.runScript("io-error --rounds 4")).contains("4 good rounds");
  }

  @Test
  void killsAndDamageOnRocksDb() {
    assertThat(run("kill --rounds 3 --index rocksdb")).contains("rocksdb=");
    assertThat(run("damage --rounds 30 --index rocksdb")).contains("rocksdb=");
  }

  @Test
  void agedStoresSurviveCombinedFaults() {
    assertThat(run("swarm --rounds 8 --jobs 1"))
        .contains("8 good rounds", "all-signs=", " damage=", " prepare=");
    assertThat(run("swarm --rounds 1 --front-end broker")).contains("broker=1");
    assertThat(run("archive-swarm --rounds 2 --jobs 1")).contains("newest-exact=");
  }
}
