package io.levee.compatibility.pin;

import io.levee.compatibility.Resources;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the pins of a build. Arguments: a scratch directory and the build's commit. */
final class PinRecorder {
  private PinRecorder() {}

  public static void main(String[] args) throws Exception {
    Path pins = Files.createDirectory(Resources.path("pins").resolve(args[1]));
    for (Surface surface : Surface.values()) {
      Path scratch = Files.createTempDirectory(Path.of(args[0]), "pins");
      Files.write(pins.resolve(surface.fileName()), surface.observe(scratch));
    }
  }
}
