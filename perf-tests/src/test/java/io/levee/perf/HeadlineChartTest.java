package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import picocli.CommandLine;

/** Runs {@code report --svg} on synthetic results of {@code headline-stock}. */
@Tag("slow")
@Tag("harnesses")
class HeadlineChartTest {

  private static final List<String> TRIALS =
      List.of("stored", "one", "batch", "flow", "xa", "fill");
  private static final Map<String, Double> PEERS =
      Map.of("kahadb", 800.0, "kahadb-serial", 1000.0, "artemis", 2000.0);

  @TempDir Path directory;

  @Test
  void barsShowTheRatiosOfThePageOnOneScaleFromZero() throws Exception {
    write("none", "abc123", TRIALS, PEERS, 500);
    write("overlap-2ms", "abc123", TRIALS, PEERS, 1700);
    Path page = directory.resolve("report.html");

    assertThat(report("--html=" + page)).isZero();

    List<String> values = values();
    assertThat(values).hasSize(24).startsWith("0.50×", "0.25×", "0.60×").endsWith("2.20×", "1.10×");
    assertThat(values)
        .isEqualTo(
            Files.readString(page)
                .lines()
                .filter(line -> !line.contains("CPU"))
                .flatMap(line -> Pattern.compile("\\d\\.\\d\\d×").matcher(line).results())
                .map(match -> match.group())
                .toList());
    List<Element> bars = bars();
    for (int i = 0; i < values.size(); i++) {
      double ratio = Double.parseDouble(values.get(i).replace("×", ""));
      assertThat(Double.parseDouble(bars.get(i).getAttribute("width")))
          .isCloseTo(260 * ratio / 3, within(0.1));
    }
    assertThat(texts("desc").get(0))
        .contains(
            "2 ms per sync; XA transactions: 2.10× against the better KahaDB setting, steady.")
        .endsWith("at commit abc123.");
  }

  @Test
  void missingTrialsAndPeersHaveNoBar() throws Exception {
    write("none", "abc123", List.of("cold-one", "one"), Map.of("kahadb", 1000.0), 500);
    write("overlap-2ms", "abc123", List.of("one"), Map.of("kahadb", 0.0), 500);

    assertThat(report()).isZero();

    assertThat(values()).containsExactly("0.50×", "0.60×");
    assertThat(bars()).hasSize(2);
    assertThat(texts("text"))
        .contains("Against default KahaDB, first minute", "Against default KahaDB, steady")
        .noneMatch(text -> text.contains("Artemis") || text.contains("XA"))
        .filteredOn("not measured"::equals)
        .hasSize(2);
  }

  @Test
  void everydayRowsComeFirstAndALowerLatencyIsALongerBar() throws Exception {
    write("none", "abc123", List.of("cold", "stored"), PEERS, 1100);
    Map<String, Double> values = Map.of("levee", 8.0, "kahadb", 2.0, "kahadb-serial", 4.0);
    HeadlineResults.run(
            "headline-everyday",
            "none",
            "abc123",
            (trial, peer) ->
                List.of("single", "latency").contains(trial) && values.containsKey(peer)
                    ? HeadlineResults.turns(true, values.get(peer))
                    : List.of())
        .write(directory.resolve("everyday.json"));

    assertThat(report()).isZero();

    assertThat(values()).containsExactly("2.00×", "0.25×", "1.10×", "1.20×", "0.60×");
    assertThat(texts("text"))
        .contains(
            "One sender, a listener*",
            "Median ratios of headline-everyday and headline-stock at commit abc123.")
        .anyMatch(text -> text.startsWith("* Needs consumers that keep up"));
  }

  @Test
  void onALongScaleTheValuesStandAfterTheLineAtOne() throws Exception {
    write("none", "abc123", List.of("stored"), Map.of("kahadb", 50.0, "artemis", 1000.0), 500);

    assertThat(report()).isZero();

    assertThat(elements("text"))
        .filteredOn(text -> List.of("10.0×", "0.50×").contains(text.getTextContent()))
        .map(text -> text.getAttribute("x"))
        .containsExactly("310.0", "310.0");
  }

  @Test
  void oneDiskAndABaselineAreEnough() throws Exception {
    write("none", "abc123", List.of("drain"), Map.of("baseline", 250.0), 500);

    assertThat(report()).isZero();

    assertThat(values()).containsExactly("2.00×");
    assertThat(texts("text")).contains("Against the baseline, steady");
  }

  @Test
  void captionNamesBothCommitsAsText() throws Exception {
    write("none", "<script>&\u0001", TRIALS, PEERS, 500);
    write("overlap-2ms", "def456", TRIALS, PEERS, 500);

    assertThat(report()).isZero();

    assertThat(elements("script")).isEmpty();
    assertThat(texts("text"))
        .contains(
            "Median ratios of headline-stock at commit <script>&? and def456, from left to right.");
  }

  @Test
  void noRatioOrARepeatedResultIsRefused() throws Exception {
    write("none", "abc123", TRIALS, Map.of(), 500);
    String results = directory.toString();

    assertThatThrownBy(() -> call(results, "--svg=" + chart()))
        .hasMessageContaining("Levee and a peer to compare it with");
    assertThatThrownBy(() -> call(results, results, "--svg=" + chart()))
        .hasMessageContaining("sync delay 'none', but found 2");
    assertThat(chart()).doesNotExist();
  }

  private static void call(String... arguments) throws IOException {
    CommandLine.populateCommand(new ReportCommand(), arguments).call();
  }

  private int report(String... options) {
    List<String> arguments = new ArrayList<>(List.of("report", directory.toString()));
    arguments.add("--svg=" + chart());
    arguments.addAll(List.of(options));
    return Main.run(arguments.toArray(String[]::new));
  }

  private Path chart() {
    return directory.resolve("chart.svg");
  }

  /** Levee's median rate is {@code rate} in the first trial, and 100 more in each further one. */
  private void write(
      String delay, String commit, List<String> trials, Map<String, Double> peers, double rate)
      throws IOException {
    HeadlineResults.run(
            "headline-stock",
            delay,
            commit,
            (trial, peer) -> {
              double median = rate + 100 * trials.indexOf(trial);
              if (trials.contains(trial) && peer.equals("levee")) {
                return HeadlineResults.turns(true, median + 300, median, median - 100);
              }
              Double each = trials.contains(trial) ? peers.get(peer) : null;
              return each == null ? List.of() : HeadlineResults.turns(true, each, each, each);
            })
        .write(directory.resolve(delay + ".json"));
  }

  private List<String> values() throws Exception {
    return texts("text").stream().filter(text -> text.matches("\\d\\.\\d\\d×")).toList();
  }

  private List<Element> bars() throws Exception {
    return elements("rect").stream().filter(r -> r.getAttribute("height").equals("16.0")).toList();
  }

  private List<String> texts(String tag) throws Exception {
    return elements(tag).stream().map(Element::getTextContent).toList();
  }

  private List<Element> elements(String tag) throws Exception {
    NodeList all =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(chart().toFile())
            .getElementsByTagName(tag);
    return IntStream.range(0, all.getLength()).mapToObj(i -> (Element) all.item(i)).toList();
  }
}
