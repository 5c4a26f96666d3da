package io.levee.compatibility.upgrade;

import io.levee.compatibility.Resources;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Upgrades the baseline with the oldest replication format. */
@Tag("upgrades")
final class Format1RollingUpgradeTest extends RollingUpgrade {
  static List<Path> baselines() {
    return List.of(Resources.path("jars/6d14cc1"));
  }
}
