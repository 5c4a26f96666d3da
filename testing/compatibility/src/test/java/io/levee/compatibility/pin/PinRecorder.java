package io.levee.compatibility.pin;

import io.levee.compatibility.Resources;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the pin files that a build lacks. Arguments: a scratch directory and its commit. */
final class PinRecorder {
  private PinRecorder() {}

  public static void main(String[] args) throws Exception {
    Path pins = Files.createDirectories(Resources.path("pins").resolve(args[1]));
    for (Surface surface : Surface.values()) {
      Path file = pins.resolve(surface.fileName());
      if (!Files.exists(file)) {
        Files.write(file, surface.observe(Files.createTempDirectory(Path.of(args[0]), "pins")));
      }
    }
  }
}
