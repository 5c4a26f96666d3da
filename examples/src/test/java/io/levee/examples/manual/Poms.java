package io.levee.examples.manual;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Resolves dependencies through the POMs of this build. It does not follow those of other projects;
 * {@code scripts/aarch64} has Maven itself resolve the manual's.
 *
 * @param modules the modules' directories by artifact id
 */
record Poms(Map<String, Path> modules) {

  private static final Pattern NOT_DEPENDENCIES =
      Pattern.compile("(?s)<!--.*?-->|<(dependencyManagement|build|profiles|parent)>.*?</\\1>");
  private static final Pattern NOT_INHERITED =
      Pattern.compile("<scope>(test|provided)|<optional>true");

  static Poms read() throws IOException {
    Map<String, Path> modules = new TreeMap<>();
    for (String name : elements(pom(MarkdownPage.ROOT), "module")) {
      Path module = MarkdownPage.ROOT.resolve(name);
      modules.put(elements(pom(module), "artifactId").get(0), module);
    }
    return new Poms(modules);
  }

  /** Returns the ids of the artifacts that the dependencies in {@code xml} provide at run time. */
  Set<String> resolve(String xml) throws IOException {
    Set<String> artifacts = new TreeSet<>();
    for (String dependency : elements(xml, "dependency")) {
      String artifact = elements(dependency, "artifactId").get(0);
      if (!NOT_INHERITED.matcher(dependency).find()
          && artifacts.add(artifact)
          && modules.containsKey(artifact)) {
        artifacts.addAll(resolve(pom(modules.get(artifact))));
      }
    }
    return artifacts;
  }

  /** Returns the part of this JVM's class path that holds {@code artifacts}. */
  String classPath(Collection<String> artifacts) {
    return artifacts.stream().map(this::classPathEntry).collect(joining(File.pathSeparator));
  }

  private String classPathEntry(String artifact) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> holds(Path.of(entry), artifact))
        .findFirst()
        .orElseThrow(() -> new AssertionError(artifact + " is not on the tests' class path"));
  }

  private boolean holds(Path entry, String artifact) {
    return entry.getFileName().toString().matches(artifact + "-\\d.*\\.jar")
        || (modules.containsKey(artifact) && entry.startsWith(modules.get(artifact)));
  }

  private static String pom(Path module) throws IOException {
    return Files.readString(module.resolve("pom.xml"));
  }

  private static List<String> elements(String xml, String name) {
    return Pattern.compile("(?s)<" + name + ">(.*?)</" + name + ">")
        .matcher(NOT_DEPENDENCIES.matcher(xml).replaceAll(""))
        .results()
        .map(element -> element.group(1))
        .toList();
  }
}
