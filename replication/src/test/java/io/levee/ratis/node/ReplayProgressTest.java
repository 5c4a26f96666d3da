package io.levee.ratis.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReplayProgressTest {

  private final ReplayProgress progress = new ReplayProgress(100, 1_100);

  private Optional<String> at(int seconds, long read, long end) {
    return progress.advance(read, end, SECONDS.toNanos(seconds));
  }

  @Test
  void reportsTheBeginningEveryTwoSecondsAndTheEnd() {
    assertThat(at(0, 100, 1_100)).as("no leader yet").isEmpty();
    assertThat(at(1, 200, 1_100))
        .hasValue("is replaying its Raft log: 100 of 1000 entries (10 %).");
    assertThat(at(2, 400, 1_200)).isEmpty();
    assertThat(at(3, 600, 1_300))
        .hasValue("is replaying its Raft log: 500 of 1000 entries (50 %).");
    assertThat(at(4, 1_150, 1_400)).hasValue("has replayed its Raft log: 1000 entries.");
    assertThat(at(9, 1_400, 1_400)).isEmpty();
  }

  @Test
  void endsAtTheEndOfATruncatedLog() {
    assertThat(at(0, 1_098, 1_098)).hasValue("has replayed its Raft log: 998 entries.");
    assertThat(at(9, 1_099, 1_099)).isEmpty();
  }

  @Test
  void isSilentWithoutALog() {
    assertThat(new ReplayProgress(-1, -1).advance(5, 5, 0)).isEmpty();
  }
}
