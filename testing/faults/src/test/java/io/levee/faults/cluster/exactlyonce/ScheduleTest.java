package io.levee.faults.cluster.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ScheduleTest {

  private final List<List<Fault>> rounds = Schedule.of(100, 30, 200, 7);

  @Test
  void hasExactlyTheRequestedFaults() {
    List<Fault> faults = rounds.stream().flatMap(List::stream).toList();
    assertThat(faults).filteredOn(Fault.BrokerKill.class::isInstance).hasSize(100);
    assertThat(faults).filteredOn(Fault.ManagerKill.class::isInstance).hasSize(30);
    assertThat(faults).filteredOn(Fault.Timeout.class::isInstance).hasSize(200);
  }

  @Test
  void combinesFaultsAndAlsoInjectsThemAlone() {
    assertThat(rounds)
        .extracting(faults -> faults.stream().map(Object::getClass).distinct().count())
        .contains(1L, 2L, 3L);
  }

  @Test
  void theSeedFixesTheSchedule() {
    assertThat(rounds)
        .isEqualTo(Schedule.of(100, 30, 200, 7))
        .isNotEqualTo(Schedule.of(100, 30, 200, 8));
  }
}
