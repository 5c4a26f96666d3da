package io.levee.faults.store.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Events;
import io.levee.faults.store.Ledger;
import io.levee.faults.store.child.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DamageVerdictTest {

  private static final String USUAL = "LOG WARN Store - dropped 17 bytes";
  private static final String NEW = "LOG ERROR Store - a segment is damaged";

  @Test
  void aLossNeedsAWarningThatTheUndamagedStoreDoesNotGive() throws BadRoundException {
    assertThat(judge(NEW, "b 2")).isEqualTo("reported-loss");
    assertThatThrownBy(() -> judge(USUAL, "b 2")).hasMessageContaining("LOST a");
  }

  @Test
  void wrongBytesAreBadEvenWithAReport() {
    assertThatThrownBy(() -> judge(NEW, "a 9", "b 2")).hasMessageContaining("ALTERED a");
  }

  @Test
  void aSilentLossOfTheLastRecordIsBad() {
    assertThatThrownBy(() -> judge(USUAL, "a 1")).hasMessageContaining("LOST b");
  }

  @Test
  void aRefusedOpenMayChangeOnlyTheLockAndTheEpoch() throws BadRoundException {
    Map<String, String> before = Map.of("levee.lock", "1", "levee.epoch.1", "", "LOG", "1");
    Map<String, String> after = Map.of("levee.lock", "2", "levee.epoch.2", "", "LOG", "1");
    assertThat(DamageVerdict.judgeRefusal(before, after)).isEqualTo("reported-refused");
    assertThatThrownBy(() -> DamageVerdict.judgeRefusal(before, Map.of("LOG", "2")))
        .hasMessageContaining("[LOG]");
  }

  private static String judge(String logLine, String... entries) throws BadRoundException {
    Ledger ledger = new Ledger();
    ledger.replay(
        Events.of("BEGIN w0 SYNC a=1|CONFIRMED w0 0|BEGIN w0 SYNC b=2|CONFIRMED w0 0"),
        Ledger.Guarantee.ALL);
    List<Event> trial = new ArrayList<>(Events.of(logLine));
    trial.addAll(Events.read(entries));
    return new DamageVerdict(ledger, Events.of(USUAL)).judge(trial);
  }
}
