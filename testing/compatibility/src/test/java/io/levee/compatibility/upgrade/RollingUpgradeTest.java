package io.levee.compatibility.upgrade;

import io.levee.compatibility.Resources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Upgrades each baseline from 1.0.0 on, except the latest. */
@Tag("upgrades")
final class RollingUpgradeTest extends RollingUpgrade {
  static List<Path> baselines() throws IOException {
    return Resources.list("jars").stream()
        .filter(jars -> !Format1RollingUpgradeTest.baselines().contains(jars))
        .filter(jars -> !LatestRollingUpgradeTest.baselines().contains(jars))
        .toList();
  }
}
