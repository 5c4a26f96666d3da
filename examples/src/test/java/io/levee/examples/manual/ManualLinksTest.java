package io.levee.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every relative link in the manual and in the pages beside the code has a target. */
final class ManualLinksTest {

  @Test
  void everyRelativeLinkResolves() throws IOException {
    Set<MarkdownPage> pages = new LinkedHashSet<>(MarkdownPage.manual());
    pages.addAll(MarkdownPage.besideCode());
    assertThat(pages)
        .extracting(MarkdownPage::name)
        .contains(
            "RELEASING.md",
            "testing/README.md",
            "testing/compatibility/README.md",
            "replication/README.md");

    List<String> dead = new ArrayList<>();
    for (MarkdownPage page : pages) {
      deadLinks(page).forEach(link -> dead.add(page.name() + " -> " + link));
    }

    assertThat(dead).withFailMessage(() -> "Dead links:\n" + String.join("\n", dead)).isEmpty();
  }

  @Test
  void missingFilesAndAnchorsAreFound(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("b.md"), "# Use `XA`, now\n# Twice\n# Twice\n");
    Path page =
        Files.writeString(
            directory.resolve("a.md"),
            """
            # Top
            [ok](#top) [ok](b.md) [ok](b.md#use-xa-now) [ok](b.md#twice-1) [ok](https://example.com)
            [`dead`](c.md) [dead](b.md#top) [dead](#comment) `[code](d.md)`
            ```sh
            # comment [code](e.md)
            ```
            [reference]: f.md
            """);

    assertThat(deadLinks(MarkdownPage.read(page)))
        .containsExactly("c.md", "b.md#top", "#comment", "f.md");
  }

  private static List<String> deadLinks(MarkdownPage page) throws IOException {
    List<String> dead = new ArrayList<>();
    for (String link : page.relativeLinks()) {
      String[] parts = link.split("#", 2);
      Path target = parts[0].isEmpty() ? page.file() : page.file().resolveSibling(parts[0]);
      if (!Files.exists(target) || (parts.length == 2 && !hasAnchor(target, parts[1]))) {
        dead.add(link);
      }
    }
    return dead;
  }

  private static boolean hasAnchor(Path file, String anchor) throws IOException {
    return MarkdownPage.isMarkdown(file) && MarkdownPage.read(file).anchors().contains(anchor);
  }
}
