package io.levee.compatibility.pin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.compatibility.Archives;
import io.levee.compatibility.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Writes the pin files that a build lacks. Arguments: a scratch directory and its commit. */
final class PinRecorder {
  private PinRecorder() {}

  public static void main(String[] args) throws Exception {
    Path pins = Files.createDirectories(Resources.path("pins").resolve(args[1]));
    for (Surface surface : Surface.values()) {
      Path file = pins.resolve(surface.fileName());
      if (!Files.exists(file)) {
        Set<String> facts = surface.observe(Files.createTempDirectory(Path.of(args[0]), "pins"));
        // For the other names, the manual refers to a complete list, such as that of --help.
        if (surface == Surface.BEAN_PROPERTIES || surface == Surface.ERROR_CODES) {
          Set<String> words = wordsOfTheManual();
          facts.removeIf(fact -> !words.contains(fact.split("[ :]", -1)[1]));
        }
        Files.write(file, facts);
      }
    }
  }

  private static Set<String> wordsOfTheManual() throws IOException {
    Path checkout = Path.of(System.getProperty("levee.checkout"));
    StringBuilder text = new StringBuilder(Files.readString(checkout.resolve("README.md")));
    for (String folder : List.of("docs/embed", "docs/operate")) {
      Archives.read(checkout.resolve(folder))
          .values()
          .forEach(page -> text.append(new String(page, UTF_8)));
    }
    return Set.copyOf(List.of(text.toString().split("\\W+")));
  }
}
