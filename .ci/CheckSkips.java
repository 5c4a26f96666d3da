import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Prints the skipped tests in the Surefire reports below a directory, and exits with status 1 if a
 * reason is not allowed. Usage: {@code java CheckSkips.java ALLOWED_REASONS DIRECTORY}.
 */
final class CheckSkips {

  private CheckSkips() {}

  public static void main(String[] args) throws Exception {
    List<String> allowed =
        Files.readAllLines(Path.of(args[0])).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .toList();
    List<Path> reports;
    try (Stream<Path> files = Files.walk(Path.of(args[1]))) {
      reports = files.filter(CheckSkips::isReport).sorted().toList();
    }
    if (reports.isEmpty()) {
      System.out.println("No test ran: there is no Surefire report below " + args[1]);
      System.exit(1);
    }

    DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    int refused = 0;
    for (Path report : reports) {
      Element suite = parser.parse(report.toFile()).getDocumentElement();
      // All that Surefire records of an assumption that fails in @BeforeAll.
      if (suite.getElementsByTagName("testcase").getLength() == 0) {
        refused++;
        System.out.printf(
            "MUST RUN %s: ran no test; see its @BeforeAll%n", suite.getAttribute("name"));
      }
      NodeList skips = suite.getElementsByTagName("skipped");
      for (int i = 0; i < skips.getLength(); i++) {
        Element skip = (Element) skips.item(i);
        Element test = (Element) skip.getParentNode();
        String reason = reason(skip);
        boolean accepted = allowed.stream().anyMatch(reason::startsWith);
        refused += accepted ? 0 : 1;
        System.out.printf(
            "%s %s %s: %s%n",
            accepted ? "skipped" : "MUST RUN",
            test.getAttribute("classname"),
            test.getAttribute("name"),
            reason);
      }
    }
    if (refused > 0) {
      System.out.printf(
          "Skips with a reason that %s does not list: %d. Install what these tests need.%n",
          args[0], refused);
      System.exit(1);
    }
  }

  private static boolean isReport(Path file) {
    return file.getFileName().toString().matches("TEST-.*\\.xml")
        && file.getParent().endsWith("surefire-reports");
  }

  /** A disabled test has a message. A failed assumption may have only its stack trace. */
  private static String reason(Element skip) {
    String text =
        skip.hasAttribute("message") ? skip.getAttribute("message") : skip.getTextContent();
    return text.strip()
        .lines()
        .findFirst()
        .orElse("no reason given")
        .replaceFirst("^([\\w.]+Exception: )?(Assumption failed: )?", "");
  }
}
