package io.levee.leveldb;

import io.levee.testkit.CrashableFixture;
import io.levee.testkit.FailedStoreContract;
import io.levee.testkit.process.Platform;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** A failed write stops the store with overlapping syncs, as on a cloud disk. */
@Tag("slow")
@EnabledIf(
    value = "io.levee.testkit.process.Platform#canOverlapSyncs",
    disabledReason = Platform.NEEDS_OVERLAPPING_SYNCS)
final class OverlappingFailedStoreTest extends FailedStoreContract {

  @Override
  protected CrashableFixture newCrashableFixture() {
    return new OverlappingStoreFixture();
  }
}
