package io.levee.leveldb.engine.session;

import static io.levee.leveldb.engine.session.TemporaryCopy.ReserveGuard.MARGIN_BYTES;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.engine.session.TemporaryCopy.ReserveGuard;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ReserveGuardTest {

  private static final long RESERVE = 512 << 20;

  private final AtomicLong usable = new AtomicLong();

  private void assertStopsBelow(long bytes, long atStart, boolean holdsCopy) {
    usable.set(atStart);
    ReserveGuard guard = ReserveGuard.of(Path.of("store"), usable::get, RESERVE, holdsCopy, true);
    usable.set(bytes);
    guard.requireRoom();
    usable.decrementAndGet();
    assertThatThrownBy(guard::requireRoom).hasMessageContaining("reserves " + RESERVE);
  }

  @Test
  void anInspectionStopsWellAboveTheReserve() {
    assertStopsBelow(RESERVE * 3 / 2 + MARGIN_BYTES, RESERVE * 3 / 2 + MARGIN_BYTES, true);
    assertStopsBelow(RESERVE * 3 / 2 + MARGIN_BYTES, 10 * RESERVE, false);
  }

  @Test
  void whatOthersWriteDoesNotStopAnInspectionThatWritesElsewhere() {
    usable.set(10 * RESERVE);
    ReserveGuard guard = ReserveGuard.of(Path.of("store"), usable::get, RESERVE, false, false);
    usable.set(1);
    assertThatCode(guard::requireRoom).doesNotThrowAnyException();
  }

  @Test
  void aLowDiskStopsAnOutputThatMayGoThereOnlyIfItKeepsFilling() {
    assertStopsBelow(RESERVE - MARGIN_BYTES, RESERVE, false);
  }
}
