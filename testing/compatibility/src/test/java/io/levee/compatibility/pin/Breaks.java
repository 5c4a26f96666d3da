package io.levee.compatibility.pin;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.compatibility.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;

/** The deliberate breaks, in the format that {@code breaks.txt} describes. */
record Breaks(String text) {

  static Breaks listed() throws IOException {
    return new Breaks(Files.readString(Resources.path("breaks.txt")));
  }

  /** Fails unless the lines of {@code file} that no longer hold are exactly the listed ones. */
  void assertExactly(String file, Collection<String> broken) {
    String prefix = "  " + file + ": ";
    assertThat(broken)
        .as("What no longer holds in %s. Restore it, or list the break in breaks.txt", file)
        .hasSameElementsAs(
            text.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList());
  }

  /** Returns the steps that are missing from the section "Breaks" of {@code release}. */
  List<String> stepsMissingFrom(String changelog, String release) {
    String entries =
        section(section(changelog, "## ", release), "### ", "Breaks").replaceAll("\\s+", " ");
    return text.lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#") && !line.startsWith(" "))
        .filter(step -> !entries.contains(step))
        .toList();
  }

  private static String section(String text, String level, String title) {
    for (String section : text.split("(?m)^" + level, -1)) {
      if (section.startsWith(title)) {
        return section;
      }
    }
    throw new AssertionError("The changelog lacks the heading " + level + title);
  }
}
