package io.levee.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.broker.BrokerService;

/**
 * The comparison of the listed classes as a document. The document itself keeps what was known: it
 * is read before it is written, so that a run of some classes renews their rows only.
 */
final class Report {

  private static final String WORSE = "## Worse than KahaDB";
  private static final String FAILING = "## Failing on KahaDB";
  private static final String VACUOUS = "## Vacuous";

  /** {@code | class *mark* | tests | KahaDB | Levee | stores |} */
  private static final Pattern ROW =
      Pattern.compile("\\| (\\S+)[^|]* \\| (\\d+) \\| (\\d+) \\| (\\d+) \\| (\\d+) \\|");

  /** {@code - `class` test} */
  private static final Pattern ITEM = Pattern.compile("- `(\\S+)` ?(.*)");

  private final ClassList list;
  private final Map<String, Row> rows = new TreeMap<>();
  private final LeveeCommits commits = new LeveeCommits();

  Report(ClassList list) {
    this.list = list;
  }

  /** What a document tells that was written before; nothing when it is of another ActiveMQ. */
  void read(Path document) throws IOException {
    List<String> lines = Files.exists(document) ? Files.readAllLines(document) : List.of();
    if (!lines.contains(versionLine())) {
      return;
    }
    commits.read(lines);
    for (String line : lines) {
      Matcher row = ROW.matcher(line);
      if (row.matches()) {
        String name = row.group(1);
        put(
            new Row(
                name,
                Integer.parseInt(row.group(2)),
                Integer.parseInt(row.group(3)),
                Integer.parseInt(row.group(4)),
                Integer.parseInt(row.group(5)),
                items(lines, WORSE, name),
                items(lines, FAILING, name),
                !items(lines, VACUOUS, name).isEmpty()));
      }
    }
  }

  private static List<String> items(List<String> lines, String section, String name) {
    return lines.stream()
        .dropWhile(line -> !line.equals(section))
        .skip(1)
        .takeWhile(line -> !line.startsWith("## "))
        .map(ITEM::matcher)
        .filter(item -> item.matches() && item.group(1).equals(name))
        .map(item -> item.group(2))
        .toList();
  }

  /** In the place of what was known of that class. */
  void put(Row row) {
    rows.put(row.name(), row);
  }

  /** The last results of a class; those on KahaDB may be known from the document only. */
  void renew(Comparison comparison) {
    if (comparison.isWhole()) {
      put(Row.of(comparison));
    } else {
      comparison
          .levee()
          .ifPresent(levee ->
              rows.computeIfPresent(comparison.test().name(), (name, row) -> row.withLevee(levee)));
    }
  }

  /** Records the Levee commit at which a class was last run. */
  void ranAt(String name, String commit) {
    commits.put(name, commit);
  }

  /**
   * The tests that pass on KahaDB and not on Levee; without a kept run on KahaDB, by the document.
   */
  List<TestOutcome> worse(Comparison comparison) {
    Row known = rows.get(comparison.test().name());
    return known == null || comparison.kahaDb().isPresent()
        ? comparison.worse()
        : comparison.levee().map(known::worseIn).orElse(List.of());
  }

  List<String> lines() {
    List<Row> known =
        list.classes().stream()
            .map(test -> rows.get(test.name()))
            .filter(row -> row != null)
            .toList();
    List<String> lines = new ArrayList<>(introduction());
    lines.add(
        "%d of %d listed classes ran on both stores. Of their %d tests, %d pass on KahaDB and %d on Levee."
            .formatted(
                known.size(),
                list.classes().size(),
                sum(known, Row::tests),
                sum(known, Row::kahaDb),
                sum(known, Row::levee)));
    lines.add("");
    lines.addAll(commits.lines(known.stream().map(Row::name).toList()));
    lines.addAll(table());
    lines.addAll(
        section(WORSE, "Tests that pass on KahaDB and fail on Levee.", items(known, Row::worse)));
    lines.addAll(
        section(FAILING, "Tests that fail on KahaDB in this setup.", items(known, Row::failing)));
    lines.addAll(
        section(
            VACUOUS,
            "Classes whose brokers never opened a Levee store, so their results say nothing about it.",
            items(known, row -> row.vacuous() ? List.of("") : List.of())));
    lines.addAll(
        section("## Not compared", "Listed classes that did not run on both stores.", missing()));
    lines.addAll(section("## Excluded", "Classes and tests that are not run, and why.", leftOut()));
    return lines;
  }

  private static List<String> introduction() {
    return List.of(
        "# ActiveMQ's own tests on Levee",
        "",
        "Generated by `scripts/activemq-conformance`; do not edit.",
        "",
        versionLine(),
        "Each run has its own process, and failed tests are not retried. The table shows the",
        "latest run of each class. *KahaDB* and *Levee* count the tests that passed, and *Stores*",
        "counts how often a broker opened a Levee store.",
        "",
        "- *memory*: the class uses non-persistent brokers, which were given a store in both runs.",
        "- *cast*: the class casts the adapter to KahaDB's, mostly to configure the journal, so",
        "  Levee was wrapped in an object of that class.",
        "",
        "Some tests [depend on timing](README.md#tests-that-depend-on-timing).",
        "");
  }

  private static String versionLine() {
    return "These are the unmodified test classes of ActiveMQ "
        + BrokerService.class.getPackage().getImplementationVersion()
        + ", run on KahaDB and on Levee.";
  }

  private static int sum(List<Row> rows, ToIntFunction<Row> figure) {
    return rows.stream().mapToInt(figure).sum();
  }

  private List<String> table() {
    List<String> lines = new ArrayList<>();
    lines.addAll(List.of("<details>", "<summary>The results of each class</summary>", ""));
    lines.add("| Class | Tests | KahaDB | Levee | Stores |");
    lines.add("|---|--:|--:|--:|--:|");
    for (ListedClass test : list.classes()) {
      Row row = rows.get(test.name());
      if (row != null) {
        lines.add(
            "| %s | %d | %d | %d | %d |"
                .formatted(
                    marked(test), row.tests(), row.kahaDb(), row.levee(), row.storesOpened()));
      }
    }
    lines.addAll(List.of("", "</details>", ""));
    return lines;
  }

  private static String marked(ListedClass test) {
    return test.name()
        + (test.inMemoryToo() ? " *memory*" : "")
        + (test.asKahaDb() ? " *cast*" : "");
  }

  private static List<String> section(String title, String meaning, List<String> items) {
    List<String> lines = new ArrayList<>(List.of(title, "", meaning, ""));
    lines.addAll(items.isEmpty() ? List.of("None.") : items);
    lines.add("");
    return lines;
  }

  private static List<String> items(List<Row> rows, Function<Row, List<String>> tests) {
    return rows.stream()
        .flatMap(row -> tests.apply(row).stream().map(test -> item(row.name(), test)))
        .toList();
  }

  private static String item(String name, String test) {
    return ("- `" + name + "` " + test).stripTrailing();
  }

  private List<String> missing() {
    return list.classes().stream()
        .filter(test -> !rows.containsKey(test.name()))
        .map(test -> item(test.name(), ""))
        .toList();
  }

  private List<String> leftOut() {
    List<String> lines = new ArrayList<>();
    for (ListedClass test : list.classes()) {
      test.leftOut().forEach((method, why) -> lines.add(item(test.name(), method + ": " + why)));
    }
    list.leftOut().forEach((name, reason) -> lines.add("- `" + name + "`: " + reason));
    return lines;
  }
}
