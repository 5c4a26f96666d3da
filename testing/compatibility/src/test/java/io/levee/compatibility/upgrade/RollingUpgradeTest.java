package io.levee.compatibility.upgrade;

import io.levee.compatibility.Resources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Upgrades each baseline from 1.0.0 on. */
final class RollingUpgradeTest extends RollingUpgrade {
  static List<Path> baselines() throws IOException {
    return Resources.list("jars").stream()
        .filter(jars -> !Format1RollingUpgradeTest.baselines().contains(jars))
        .toList();
  }
}
