package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerSpaceTest {

  @Test
  void onlyTheFollowersThatAMajorityNeedsCount() {
    assertThat(FollowerSpace.ofMajority(1, List.of())).isEqualTo(Long.MAX_VALUE);
    assertThat(FollowerSpace.ofMajority(3, List.of(5L, 900L))).isEqualTo(900);
    assertThat(FollowerSpace.ofMajority(3, List.of(5L))).isEqualTo(5);
    assertThat(FollowerSpace.ofMajority(5, List.of(5L, 900L, 70L, 800L))).isEqualTo(800);
  }
}
