package io.levee.leveldb;

import io.levee.testkit.CrashableFixture;
import io.levee.testkit.RandomOperationsContract;
import io.levee.testkit.process.Platform;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The store matches the model with overlapping syncs, as on a cloud disk. */
@Tag("slow")
@EnabledIf(
    value = "io.levee.testkit.process.Platform#canOverlapSyncs",
    disabledReason = Platform.NEEDS_OVERLAPPING_SYNCS)
final class OverlappingRandomOperationsTest extends RandomOperationsContract {

  @Override
  protected CrashableFixture newFixture() {
    return new OverlappingStoreFixture();
  }
}
