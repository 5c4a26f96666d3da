package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.perf.Browser.Opened;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the report of a real run in a real browser. */
@Tag("slow")
@Tag("harnesses")
class ReportPageTest {

  private static final Pattern FOUND = Pattern.compile("<pre id=\"found\">(.*?)</pre>");

  @TempDir private Path directory;

  private Browser browser;

  @BeforeEach
  void find() {
    browser = Browser.find(directory);
  }

  @Test
  void allChartsAreDrawnAndNothingIsLoadedOrComplainedAbout() throws Exception {
    Path page = directory.resolve("report.html");
    report(page);

    assertComplete(browser.open(page), 1280);
    assertComplete(browser.open(framed(page, 360)), 360);
  }

  private static void assertComplete(Opened opened, int width) throws IOException {
    assertThat(opened.console()).isEmpty();
    JsonNode found = found(opened.dom());
    assertThat(found.get("width").asInt()).isEqualTo(width);
    assertThat(found.get("canvases").asInt())
        .as("speed, growth, latency; speed, latency, disk")
        .isEqualTo(6);
    assertThat(found.get("emptyAtFirst").asInt()).isZero();
    assertThat(found.get("chosen").asInt()).as("figures and settings").isGreaterThan(10);
    assertThat(found.get("emptyAtLast").asInt()).isZero();
    assertThat(found.get("requests").asInt()).isZero();
    assertThat(found.get("sideways").asInt()).as("pixels beside " + width).isZero();
  }

  /** Simulates a phone with a frame, because a browser window cannot be that narrow. */
  private Path framed(Path page, int width) throws IOException {
    String inside = Files.readString(page).replace("&", "&amp;").replace("\"", "&quot;");
    return Files.writeString(
        directory.resolve("frame.html"),
        "<!DOCTYPE html><iframe style='border:0;width:%dpx;height:800px' srcdoc=\"%s\"></iframe>"
            .formatted(width, inside));
  }

  /** Runs a workload, writes its page, and appends the script that inspects it. */
  private void report(Path page) throws IOException {
    Path workload = directory.resolve("own.json");
    Files.writeString(
        workload,
        """
        {"title": "own", "rounds": 2, "seconds": 0.1, "warmUpSeconds": 0.1, "restSeconds": 0,
         "reusedWarmUpSeconds": 0.1,
         "trials": [{"name": "store", "work": "store-sends", "contestants": ["levee-store", "raw-log"],
                     "settings": {"threads": [1, 2], "bytes": [10]},
                     "goals": [{"name": "limit", "of": "levee-store", "to": "raw-log", "atLeast": 0}]},
                    {"name": "disk", "work": "disk-use", "contestants": ["levee"],
                     "settings": {"messages": [100], "idleSeconds": [1], "threads": [1], "bytes": [10]}}]}
        """);
    Path kept = directory.resolve("kept");
    String results = "--results=" + kept;
    String stores = "--dir=" + Path.of("target", "levee-perf");
    assertThat(Main.run("run", workload.toString(), results, stores, ContestsTest.SMALL_JVM))
        .isZero();
    assertThat(Main.run("report", kept.toString(), "--html=" + page)).isZero();
    try (InputStream probe = getClass().getResourceAsStream("/page-probe.js")) {
      String script = new String(probe.readAllBytes(), StandardCharsets.UTF_8);
      String probed =
          Files.readString(page).replace("</html>", "<script>" + script + "</script></html>");
      Files.writeString(page, probed);
    }
  }

  private static JsonNode found(String dom) throws IOException {
    Matcher found = FOUND.matcher(dom);
    assertThat(found.find()).as("the page was looked at").isTrue();
    return new ObjectMapper().readTree(found.group(1));
  }
}
