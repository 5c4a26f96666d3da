import static java.util.Comparator.comparingDouble;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;

/**
 * Prints the test time of each module and the slowest test classes, from the Surefire reports below
 * a directory. Usage: {@code java Timings.java DIRECTORY}.
 */
final class Timings {

  private static final int SLOWEST = 20;

  private record Row(String module, String testClass, int tests, double seconds) {
    Row plus(Row other) {
      return new Row(module, testClass, tests + other.tests, seconds + other.seconds);
    }
  }

  private Timings() {}

  public static void main(String[] args) throws Exception {
    List<Row> classes = read(Path.of(args[0]));
    System.out.println("Test time per module. Classes overlap; see the reactor summary for wall time.");
    print(classes, Row::module, Integer.MAX_VALUE);
    print(classes, row -> "all modules", 1);
    System.out.println("The " + SLOWEST + " slowest test classes:");
    print(classes, row -> row.module() + " " + row.testClass(), SLOWEST);
  }

  private static List<Row> read(Path root) throws Exception {
    List<Path> reports;
    try (Stream<Path> files = Files.walk(root)) {
      reports =
          files
              .filter(file -> file.getFileName().toString().matches("TEST-.*\\.xml"))
              .filter(file -> file.getParent().endsWith("target/surefire-reports"))
              .toList();
    }
    DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    List<Row> rows = new ArrayList<>();
    for (Path report : reports) {
      Element suite = parser.parse(report.toFile()).getDocumentElement();
      rows.add(
          new Row(
              root.relativize(report.getParent().getParent().getParent()).toString(),
              suite.getAttribute("name").replaceAll(".*\\.|[$(].*", ""),
              suite.getElementsByTagName("testcase").getLength(),
              Double.parseDouble(suite.getAttribute("time"))));
    }
    return rows;
  }

  private static void print(List<Row> rows, Function<Row, String> group, int limit) {
    Map<String, Row> sums = new TreeMap<>();
    rows.forEach(row -> sums.merge(group.apply(row), row, Row::plus));
    sums.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(comparingDouble(Row::seconds).reversed()))
        .limit(limit)
        .forEach(
            sum ->
                System.out.printf(
                    "%7.0f s %6d tests  %s%n",
                    sum.getValue().seconds(), sum.getValue().tests(), sum.getKey()));
  }
}
