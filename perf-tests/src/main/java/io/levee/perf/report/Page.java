package io.levee.perf.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.perf.report.Block.Drawing;
import io.levee.perf.report.Block.Grid;
import io.levee.perf.report.Block.Heading;
import io.levee.perf.report.Block.Text;
import io.levee.perf.result.Run;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * A report as one self-contained HTML page, with its style, script, chart library and data. It
 * forbids the browser to load anything else.
 */
public final class Page {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LIBRARY = "/META-INF/maven/org.webjars.npm/chart.js/pom.properties";

  private final StringBuilder body = new StringBuilder();
  private final List<String> contents = new ArrayList<>();
  private final Collection<Contestant> contestants;
  private int headings;

  private Page(Collection<Contestant> contestants) {
    this.contestants = contestants;
  }

  /** Returns the page for these runs, which names {@code command} as its source. */
  public static String of(List<Run> runs, String command) throws IOException {
    Page page = new Page(Contents.contestants(runs).values());
    for (Block block : Contents.of(runs)) {
      page.write(block);
    }
    page.body.append("<footer>Written by <code>%s</code></footer>\n".formatted(escape(command)));
    return page.html();
  }

  private void write(Block block) throws IOException {
    switch (block) {
      case Heading heading -> heading(heading);
      case Text(String text) -> body.append("<p>%s</p>%n".formatted(code(escape(text))));
      case Grid grid -> grid(grid);
      case Drawing(Chart chart) -> chart(chart);
    }
  }

  private void heading(Heading heading) {
    int level = heading.level();
    String text = escape(heading.text());
    String id = "part-" + ++headings;
    if (level > 1) {
      contents.add("<li class=level-%d><a href=#%s>%s</a>".formatted(level, id, text));
    }
    body.append("<h%d id=%s>%s</h%d>\n".formatted(level, id, text, level));
  }

  private void grid(Grid grid) {
    String title = escape(grid.title());
    body.append(grid.detail() ? "<details><summary>%s</summary>%n".formatted(title) : "");
    // A wide table scrolls on its own, also with the keyboard.
    body.append(
        "<div class=wide tabindex=0 role=region aria-label=\"%s\"><table>".formatted(title));
    for (int row = 0; row < grid.rows().size(); row++) {
      body.append(row == 0 ? "<thead><tr>" : "<tr>");
      for (int column = 0; column < grid.rows().get(row).size(); column++) {
        String cell = cell(grid.rows().get(row).get(column));
        String kind = row == 0 ? "th scope=col" : column == 0 ? "th scope=row" : "td";
        body.append("<").append(kind).append(">").append(cell);
      }
      body.append(row == 0 ? "<tbody>\n" : "\n");
    }
    body.append("</table></div>\n").append(grid.detail() ? "</details>\n" : "");
  }

  /** Adds the colour of a peer, or of a goal's result. */
  private String cell(String text) {
    String escaped = escape(text);
    if (text.equals(Contents.HOLDS) || text.equals(Contents.FAILS)) {
      String kind = text.equals(Contents.HOLDS) ? "holds" : "fails";
      return "<span class=%s>%s</span>".formatted(kind, escaped);
    }
    return contestants.stream()
        .filter(each -> each.title().equals(text))
        .findFirst()
        .map(each ->
            "<span class=who style=--colour:var(--c%d)>%s</span>".formatted(each.colour(), escaped))
        .orElse(escaped);
  }

  private void chart(Chart chart) throws JsonProcessingException {
    String title = escape(chart.title());
    body.append(
        """
        <figure>
        <figcaption><strong>%s</strong> %s</figcaption>
        <div class=choices></div>
        <div class=plot><canvas role=img aria-label="%s; the tables of this section have the values"></canvas></div>
        <script type=application/json>%s</script>
        </figure>
        """
            .formatted(title, escape(chart.about()), title, json(chart)));
  }

  private String html() throws IOException {
    return """
    <!DOCTYPE html>
    <html lang=en>
    <meta charset=utf-8>
    <meta name=viewport content="width=device-width, initial-scale=1">
    <meta name=color-scheme content="light dark">
    <meta http-equiv=Content-Security-Policy
      content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">
    <title>Levee benchmark report</title>
    <style>
    %s</style>
    <a class=skip href=#report>Skip to the report</a>
    <nav aria-label=Contents><ul>
    %s
    </ul></nav>
    <main id=report>
    %s</main>
    <script>%s</script>
    <script type=application/json id=contestants>%s</script>
    <script>
    %s</script>
    </html>
    """
        .formatted(
            resource("/report/page.css"),
            String.join("\n", contents),
            body,
            library(),
            json(contestants.stream().collect(Collectors.toMap(Contestant::name, each -> each))),
            resource("/report/charts.js"));
  }

  /** Returns the chart library unchanged, except for the reference to its source map. */
  private static String library() throws IOException {
    Properties about = new Properties();
    try (InputStream in = Page.class.getResourceAsStream(LIBRARY)) {
      about.load(in);
    }
    String version = about.getProperty("version");
    return resource("/META-INF/resources/webjars/chart.js/" + version + "/dist/chart.umd.js")
        .replaceAll("(?m)^//# sourceMappingURL=.*$", "");
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = Page.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("missing resource: " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns JSON that cannot close the enclosing HTML element. */
  private static String json(Object value) throws JsonProcessingException {
    return JSON.writeValueAsString(value).replace("<", "\\u003c");
  }

  static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  private static String code(String escaped) {
    return escaped.replaceAll("`([^`]*)`", "<code>$1</code>");
  }
}
