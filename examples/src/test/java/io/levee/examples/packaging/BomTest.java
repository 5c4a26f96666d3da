package io.levee.examples.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The BOM has no parent, so nothing but this test keeps it in step with the build. */
final class BomTest {

  private static final Set<String> NO_LIBRARIES =
      Set.of(
          "bom",
          "examples",
          "examples/spring-boot",
          "examples/spring-service",
          "levee-activemq",
          "levee-cli",
          "perf-tests",
          "testing/brokers",
          "testing/clients",
          "testing/compatibility",
          "testing/conformance",
          "testing/faults",
          "testing/spring-boot-3",
          "testing/spring-service",
          "testing/system");

  @Test
  void itListsEveryLibrary() throws IOException {
    List<String> expected = new ArrayList<>(List.of("levee-bom"));
    for (String module : elements(".", "module")) {
      if (!NO_LIBRARIES.contains(module)) {
        expected.add(elements(module, "artifactId").get(1)); // the first is the parent's
      }
    }
    expected.add("levee-jms-adapter"); // again, with its classifier
    assertThat(elements("bom", "classifier"))
        .isEqualTo(elements("jms-adapter", "shadedClassifierName"));
    assertThat(elements("bom", "artifactId")).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void itHasTheVersionOfTheBuild() throws IOException {
    assertThat(elements("bom", "version"))
        .containsOnly(elements(".", "version").get(0), "${project.version}");
  }

  private static List<String> elements(String module, String name) throws IOException {
    String pom = Files.readString(Path.of("..", module, "pom.xml"));
    return Pattern.compile("<" + name + ">([^<]+)</")
        .matcher(pom.replaceAll("(?s)<pluginManagement>.*</pluginManagement>", ""))
        .results()
        .map(element -> element.group(1))
        .toList();
  }
}
