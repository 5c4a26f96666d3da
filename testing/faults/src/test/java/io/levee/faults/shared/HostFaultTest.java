package io.levee.faults.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HostFaultTest {

  @Test
  void theThreeStepsCoverAnOpening() {
    assertThat(steps(HostFault.CUT_EARLY)).containsExactlyInAnyOrder(1, 2, 3);
    assertThat(steps(HostFault.CUT_MIDDLE)).containsExactlyInAnyOrder(4, 5, 6);
    assertThat(steps(HostFault.CUT_LATE)).containsExactlyInAnyOrder(7, 8, 9);
  }

  private static Set<Integer> steps(HostFault fault) {
    SplittableRandom random = new SplittableRandom(1);
    return IntStream.range(0, 200).mapToObj(i -> fault.step(9, random)).collect(Collectors.toSet());
  }
}
