package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The manual in the zip is usable without the source tree. */
final class ManualTest {

  private static final Pattern LINK = Pattern.compile("]\\(([^)]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern PAGE_PATH = Pattern.compile("(levee/\\S+\\.md)");
  private static final Pattern PROPERTY_ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\|");

  private static Archive zip;

  @BeforeAll
  static void readZip() throws IOException {
    zip = Zip.BROKER_REPLICATION.read();
  }

  @Test
  void everyLinkLeadsToAFileAndHeadingInTheZip() {
    List<URI> links = files(".md").flatMap(ManualTest::links).toList();

    assertThat(links)
        .anyMatch(link -> link.getFragment() != null)
        .allSatisfy(link -> {
          assertThat(zip.files()).contains(link.getPath());
          if (link.getFragment() != null) {
            assertThat(anchors(link.getPath())).contains(link.getFragment());
          }
        });
  }

  @Test
  void theIndexListsEveryPage() {
    String index = "levee/docs/README.md";

    assertThat(Stream.concat(Stream.of(index), links(index).map(URI::getPath)).distinct())
        .containsExactlyInAnyOrderElementsOf(
            files(".md").filter(name -> name.startsWith("levee/docs/")).toList());
  }

  @Test
  void theConfigurationsReferToPagesInTheZip() {
    assertThat(files(".xml").flatMap(name -> matches(PAGE_PATH, name)))
        .isNotEmpty()
        .isSubsetOf(zip.files());
  }

  @Test
  void everyPropertyOfTheTopicLogPluginIsDocumented() {
    Stream<String> declared =
        Stream.of(TopicLogPlugin.class, TopicLogPolicy.class)
            .flatMap(bean -> Arrays.stream(bean.getDeclaredMethods()))
            .map(Method::getName)
            .filter(name -> name.startsWith("set"))
            .map(name -> Character.toLowerCase(name.charAt(3)) + name.substring(4));

    String page = zip.text("levee/docs/reference/properties.md");
    String section = page.substring(page.indexOf("## Topic logs"));

    assertThat(PROPERTY_ROW.matcher(section).results().map(row -> row.group(1)))
        .containsExactlyInAnyOrderElementsOf(declared.toList());
  }

  private static Stream<String> files(String extension) {
    return zip.files().stream().filter(name -> name.endsWith(extension));
  }

  /** The link targets of {@code page}, relative to the root of the zip. */
  private static Stream<URI> links(String page) {
    return matches(LINK, page).map(URI.create(page)::resolve);
  }

  /** The anchors that Markdown renderers derive from the headings of {@code page}. */
  private static Stream<String> anchors(String page) {
    return matches(HEADING, page)
        .map(title -> title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'));
  }

  private static Stream<String> matches(Pattern pattern, String file) {
    return pattern.matcher(zip.text(file)).results().map(match -> match.group(1));
  }
}
