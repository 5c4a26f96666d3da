package io.levee.faults.cluster.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Campaigns;
import io.levee.faults.Command;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NetworkCampaignTest {

  @Test
  @Tag("slow")
  void eachMessageCrossesTheBridgeOnce() {
    List<String> words = List.of("network-audit", "--single-nodes", "--rounds=2", "--seed=0");
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    int status = Command.run(Campaigns.all(), words, new PrintStream(out, true, UTF_8));

    assertThat(status).as("%s", out.toString(UTF_8)).isEqualTo(Command.GOOD);
    assertThat(out.toString(UTF_8)).contains("kill-east=1 kill-west=1", "stored-twice=0");
  }
}
