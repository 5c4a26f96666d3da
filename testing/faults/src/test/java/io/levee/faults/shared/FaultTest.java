package io.levee.faults.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FaultTest {

  @Test
  void selectsOneFaultOrAllStepsOfAKind() {
    assertThat(Fault.select("cut-late")).containsExactly(Fault.CUT_LATE);
    assertThat(Fault.select("pause")).hasSize(5).allMatch(Fault::pauses);
    assertThatIllegalArgumentException().isThrownBy(() -> Fault.select("cu"));
  }

  @Test
  void schedulesEachFaultBeforeItRepeatsOne() {
    List<Fault> kinds = List.of(Fault.values());
    List<Fault> schedule = Fault.schedule(kinds, kinds.size() + 3, new Random(1));
    assertThat(schedule).hasSize(kinds.size() + 3);
    assertThat(schedule.subList(0, kinds.size())).containsExactlyInAnyOrderElementsOf(kinds);
  }

  @Test
  void theThreeStepsCoverAnOpening() {
    assertThat(steps(Fault.CUT_EARLY)).containsExactlyInAnyOrder(1, 2, 3);
    assertThat(steps(Fault.CUT_MIDDLE)).containsExactlyInAnyOrder(4, 5, 6);
    assertThat(steps(Fault.CUT_LATE)).containsExactlyInAnyOrder(7, 8, 9);
  }

  private static Set<Integer> steps(Fault fault) {
    Random random = new Random(1);
    return IntStream.range(0, 200).mapToObj(i -> fault.step(9, random)).collect(Collectors.toSet());
  }
}
