package io.levee.compatibility.upgrade;

import io.levee.compatibility.Resources;
import java.nio.file.Path;
import java.util.List;

/** Upgrades the latest release. This is the only rolling upgrade in {@code .ci/run}. */
final class LatestRollingUpgradeTest extends RollingUpgrade {
  static List<Path> baselines() {
    return List.of(Resources.path("jars/bf85793"));
  }
}
