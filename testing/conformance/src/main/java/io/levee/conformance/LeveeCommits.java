package io.levee.conformance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Levee commit behind each row of the report. The report names the most frequent one and lists
 * the classes that were run at another, so it stays true after a partial rerun.
 */
final class LeveeCommits {

  static final String UNKNOWN = "unknown";

  private static final Pattern USUAL = Pattern.compile("Levee was run at commit `(.+)`.*");
  private static final Pattern EXCEPTION = Pattern.compile("- `(\\S+)` at `(.+)`");

  private final Map<String, String> byClass = new HashMap<>();
  private String otherwise = UNKNOWN;

  void read(List<String> document) {
    for (String line : document) {
      Matcher usual = USUAL.matcher(line);
      Matcher exception = EXCEPTION.matcher(line);
      if (usual.matches()) {
        otherwise = usual.group(1);
      } else if (exception.matches()) {
        put(exception.group(1), exception.group(2));
      }
    }
  }

  void put(String name, String commit) {
    byClass.put(name, commit);
  }

  private String of(String name) {
    return byClass.getOrDefault(name, otherwise);
  }

  /** The paragraph about the classes {@code names}; empty if no commit is known. */
  List<String> lines(List<String> names) {
    List<String> all = names.stream().map(this::of).toList();
    if (all.stream().allMatch(UNKNOWN::equals)) {
      return List.of();
    }
    String usual =
        Collections.max(all, Comparator.comparingInt(commit -> Collections.frequency(all, commit)));
    List<String> others = names.stream().filter(name -> !of(name).equals(usual)).toList();
    List<String> lines = new ArrayList<>();
    lines.add("Levee was run at commit `" + usual + (others.isEmpty() ? "`." : "`, except for:"));
    lines.add("");
    if (!others.isEmpty()) {
      others.forEach(name -> lines.add("- `" + name + "` at `" + of(name) + "`"));
      lines.add("");
    }
    return List.copyOf(lines);
  }
}
