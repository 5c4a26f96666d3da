package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.levee.perf.contest.Workload;
import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Turn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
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
class HeadlineChartTest {

  private static final List<String> TRIALS =
      List.of("stored", "one", "batch", "flow", "fill", "xa");
  private static final Map<String, Double> PEERS =
      Map.of("kahadb", 800.0, "kahadb-serial", 1000.0, "artemis", 2000.0);

  @TempDir Path directory;

  @Test
  void barsShowTheRatiosOfTheMarkdownOnOneScaleFromZero() throws Exception {
    write("none", "abc123", TRIALS, PEERS, 500);
    write("overlap-2ms", "abc123", TRIALS, PEERS, 1700);
    Path markdown = directory.resolve("report.md");

    assertThat(report("--markdown=" + markdown)).isZero();

    List<String> values = values();
    assertThat(values).hasSize(24).startsWith("0.50×", "0.25×", "0.60×").endsWith("2.20×", "1.10×");
    assertThat(values)
        .isEqualTo(
            Pattern.compile("\\d\\.\\d\\d×(?= \\()") // the CPU ratios have no range
                .matcher(Files.readString(markdown))
                .results()
                .map(match -> match.group())
                .toList());
    List<Element> bars = bars();
    for (int i = 0; i < values.size(); i++) {
      double ratio = Double.parseDouble(values.get(i).replace("×", ""));
      assertThat(Double.parseDouble(bars.get(i).getAttribute("width")))
          .isCloseTo(260 * ratio / 3, within(0.1));
    }
    assertThat(texts("desc").get(0))
        .contains("2 ms per sync; XA transactions: 2.20× against the better KahaDB setting.")
        .endsWith("commit abc123, 3 rounds.");
  }

  @Test
  void missingTrialsAndPeersHaveNoBar() throws Exception {
    write("none", "abc123", List.of("one"), Map.of("kahadb", 800.0, "artemis", 2000.0), 500);
    write("overlap-2ms", "abc123", List.of("one"), Map.of("artemis", 0.0), 500);

    assertThat(report()).isZero();

    assertThat(values()).containsExactly("0.25×");
    assertThat(bars()).hasSize(1);
    assertThat(texts("text")).filteredOn("not measured"::equals).hasSize(23);
  }

  @Test
  void captionNamesBothCommitsAsText() throws Exception {
    write("none", "<script>&\u0001", TRIALS, PEERS, 500);
    write("overlap-2ms", "def456", TRIALS, PEERS, 500);

    assertThat(report()).isZero();

    assertThat(elements("script")).isEmpty();
    assertThat(texts("text"))
        .contains(
            "Median ratios of headline-stock: commit <script>&?, 3 rounds on the left;"
                + " commit def456, 3 rounds on the right.");
  }

  @Test
  void missingOrRepeatedResultIsRefused() throws Exception {
    write("none", "abc123", TRIALS, PEERS, 500);
    String results = directory.toString();

    assertThatThrownBy(() -> call(results, "--svg=" + chart()))
        .hasMessageContaining("sync delay 'overlap-2ms', but found 0");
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
    List<Result> results = new ArrayList<>();
    for (String trial : trials) {
      double median = rate + 100 * results.size();
      Map<String, List<Turn>> turns = new LinkedHashMap<>();
      turns.put("levee", turns(median + 300, median, median - 100));
      peers.forEach((peer, each) -> turns.put(peer, turns(each, each, each)));
      results.add(new Result(trial, new Setting(Map.of()), turns));
    }
    Map<String, String> facts = new LinkedHashMap<>(SyncDelay.parse(delay).facts());
    facts.put("levee", commit);
    String title = Workload.named("headline-stock").title();
    new Run("headline-stock", title, "", "2026-01-02", new Environment(facts), results, List.of())
        .write(directory.resolve(delay + ".json"));
  }

  private static List<Turn> turns(double... rates) {
    return DoubleStream.of(rates)
        .mapToObj(rate -> Map.of(Turn.PER_SECOND, rate, "processor_us", 1.0))
        .map(metrics -> new Turn(metrics, "", List.of(), Map.of()))
        .toList();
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
