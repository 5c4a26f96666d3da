package io.levee.leveldb;

import io.levee.testkit.MessageStoreContract;
import io.levee.testkit.StoreFixture;
import io.levee.testkit.process.Platform;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The store keeps its contract with overlapping syncs, as on a cloud disk. */
@Tag("slow")
@Tag("engines")
@EnabledIf(
    value = "io.levee.testkit.process.Platform#canOverlapSyncs",
    disabledReason = Platform.NEEDS_OVERLAPPING_SYNCS)
final class OverlappingStoreTest extends MessageStoreContract {

  @Override
  protected StoreFixture newFixture() {
    return new OverlappingStoreFixture();
  }
}
