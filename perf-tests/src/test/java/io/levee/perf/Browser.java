package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.faults.system.Prerequisites;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Headless Chromium: the one in the system property {@code levee.browser}, or the first on the
 * path.
 */
record Browser(String program, Path directory) {

  private static final List<String> NAMES =
      List.of("chromium", "chromium-browser", "google-chrome", "google-chrome-stable");
  private static final List<String> FLAGS =
      List.of(
          "--headless",
          "--disable-gpu",
          "--disable-quic",
          "--no-first-run",
          "--disable-background-networking",
          "--disable-component-update",
          "--disable-sync",
          "--window-size=1280,800",
          "--enable-logging=stderr",
          "--virtual-time-budget=10000",
          "--dump-dom");
  private static final long ENDS_WITHIN_MINUTES = 3;

  /**
   * A loaded page.
   *
   * @param dom the document after its scripts have run
   * @param console the browser's console output, including its own errors
   */
  record Opened(String dom, List<String> console) {}

  /** Returns a browser that keeps its files in {@code directory}. Skips the test without one. */
  static Browser find(Path directory) {
    Optional<String> program =
        Optional.ofNullable(System.getProperty("levee.browser")).or(Browser::onPath);
    String missing =
        "a browser is missing: install chromium, or name one with -Dlevee.browser=PROGRAM";
    assumeTrue(program.isPresent(), missing);
    return new Browser(program.get(), directory);
  }

  private static Optional<String> onPath() {
    return NAMES.stream()
        .flatMap(name -> Prerequisites.find(name).stream())
        .map(Path::toString)
        .findFirst();
  }

  /** Opens a page from the disk. */
  Opened open(Path page) throws IOException, InterruptedException {
    Path dom = Files.createTempFile(directory, "page", ".html");
    Path log = Files.createTempFile(directory, "browser", ".log");
    Launcher browser = Launcher.of(program).arguments(FLAGS).outputTo(dom).errorsTo(log);
    if (Platform.isRoot()) {
      browser.arguments("--no-sandbox"); // it does not start otherwise
    }
    browser.arguments("--user-data-dir=" + Files.createTempDirectory(directory, "profile"));
    browser.arguments(page.toUri().toString());
    try (ChildProcess process = browser.start()) {
      assertThat(process.endsWithin(Duration.ofMinutes(ENDS_WITHIN_MINUTES)))
          .as("it ends")
          .isTrue();
      assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    }
    try (Stream<String> lines = Files.lines(log)) {
      return new Opened(
          Files.readString(dom), lines.filter(line -> line.contains("CONSOLE")).toList());
    }
  }
}
