package io.levee.conformance;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The classes that are run and what is left out, as {@code classes.txt} says.
 *
 * @param classes in the order of the list
 * @param leftOut whole classes that are not run, and why
 */
record ClassList(List<ListedClass> classes, Map<String, String> leftOut) {

  private static final String REASON = " -- ";

  static ClassList load() throws IOException {
    try (InputStream list = ClassList.class.getResourceAsStream("classes.txt")) {
      return parse(new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
    }
  }

  static ClassList parse(List<String> lines) {
    Map<String, ListedClass> classes = new LinkedHashMap<>();
    Map<String, String> leftOut = new LinkedHashMap<>();
    for (String line : lines) {
      String entry = line.strip();
      if (entry.isEmpty() || entry.startsWith("#")) {
        continue;
      }
      String[] parts = entry.split(REASON, 2);
      if (parts.length == 1) {
        ListedClass listed = listed(entry.split("\\s+"));
        requireNew(classes.put(listed.name(), listed) == null, entry);
      } else if (parts[0].contains("#")) {
        String[] test = parts[0].strip().split("#", 2);
        requireKnown(classes.get(test[0]), entry).leftOut().put(test[1], parts[1].strip());
      } else {
        requireNew(leftOut.put(parts[0].strip(), parts[1].strip()) == null, entry);
      }
    }
    return new ClassList(new ArrayList<>(classes.values()), leftOut);
  }

  private static ListedClass listed(String[] words) {
    Set<String> marks = new HashSet<>(List.of(words).subList(1, words.length));
    if (!Set.of("quick", "memory", "cast").containsAll(marks)) {
      throw new IllegalArgumentException(
          "Class " + words[0] + " has an unknown marker in " + marks);
    }
    return new ListedClass(
        words[0],
        marks.contains("quick"),
        marks.contains("memory"),
        marks.contains("cast"),
        new LinkedHashMap<>());
  }

  private static void requireNew(boolean isNew, String entry) {
    if (!isNew) {
      throw new IllegalArgumentException("Duplicate entry: " + entry);
    }
  }

  private static ListedClass requireKnown(ListedClass listed, String entry) {
    if (listed == null) {
      throw new IllegalArgumentException("List the class before its excluded test: " + entry);
    }
    return listed;
  }
}
