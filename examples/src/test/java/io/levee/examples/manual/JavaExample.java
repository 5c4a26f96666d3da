package io.levee.examples.manual;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.examples.manual.MarkdownPage.CodeBlock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A {@code java} block of the manual. It is either a complete program, or statements that a reader
 * pastes into the example program of {@code docs/embed/embed.md}. The next block, tagged {@code
 * text}, shows its standard output.
 *
 * @param root the directory with the README of its manual
 * @param page the page that shows it
 * @param index its place among the page's blocks
 */
record JavaExample(Path root, MarkdownPage page, int index) {

  private static final String PASTE_HERE = "// Paste an example here.";
  private static final String TRY_STATEMENT = "try \\(.*\\{\\s*" + PASTE_HERE + "\\s*}";
  private static final String TEMPLATE_PAGE = "docs/embed/embed.md";
  private static final String TEMPLATE_LINK = "embed.md#run-the-examples";
  private static final Pattern PUBLIC_CLASS =
      Pattern.compile("(?m)^public (?:final )?class (\\w+)");

  /** A compilation unit with a main method. */
  record Program(String className, String source) {}

  static List<JavaExample> in(List<MarkdownPage> pages) {
    return in(MarkdownPage.ROOT, pages);
  }

  static List<JavaExample> in(Path root, List<MarkdownPage> pages) {
    List<JavaExample> examples = new ArrayList<>();
    for (MarkdownPage page : pages) {
      for (int index = 0; index < page.blocks().size(); index++) {
        if (page.blocks().get(index).language().equals("java")) {
          examples.add(new JavaExample(root, page, index));
        }
      }
    }
    return examples;
  }

  /** The first example of {@code page} that runs without Spring. */
  static JavaExample firstProgramOf(MarkdownPage page) {
    return in(List.of(page)).stream().filter(each -> !each.isBean()).findFirst().orElseThrow();
  }

  /** Whether this is a Spring bean or its methods, which only a Spring application can run. */
  boolean isBean() {
    return Stream.of("@Bean", "@Service", "@Transactional", "@QueueListener")
        .anyMatch(block().text()::startsWith);
  }

  CodeBlock block() {
    return page.blocks().get(index);
  }

  /** The program that a reader runs. */
  Program program() throws IOException {
    String source = PUBLIC_CLASS.matcher(block().text()).find() ? block().text() : pasted();
    Matcher publicClass = PUBLIC_CLASS.matcher(source);
    assertThat(publicClass.find()).as("%s has a public class", this).isTrue();
    return new Program(publicClass.group(1), source);
  }

  private String pasted() throws IOException {
    MarkdownPage templatePage = MarkdownPage.read(root.resolve(TEMPLATE_PAGE));
    if (MarkdownPage.isMarkdown(page.file()) && !page.equals(templatePage)) {
      assertThat(page.relativeLinks())
          .as("%s is not a complete program, so its page must link to %s", this, TEMPLATE_LINK)
          .anyMatch(link -> link.endsWith(TEMPLATE_LINK));
    }
    String template =
        templatePage.blocks().stream()
            .map(CodeBlock::text)
            .filter(text -> text.contains(PASTE_HERE))
            .findFirst()
            .orElseThrow(() -> new AssertionError(TEMPLATE_PAGE + " has no example program"));
    Map<Boolean, String> isImport =
        block()
            .text()
            .lines()
            .collect(partitioningBy(line -> line.startsWith("import "), joining("\n")));
    String statements = isImport.get(false);
    String replaced =
        statements.contains("MessageStore store =") ? TRY_STATEMENT : Pattern.quote(PASTE_HERE);
    return isImport.get(true)
        + "\n"
        + template.replaceFirst(replaced, Matcher.quoteReplacement(statements));
  }

  /** The output that the page shows. Without a text block, the example must print nothing. */
  String output() {
    return page.blocks().stream()
        .skip(index + 1L)
        .findFirst()
        .filter(next -> next.language().equals("text"))
        .map(CodeBlock::text)
        .orElse("");
  }

  @Override
  public String toString() {
    return root.relativize(page.file()) + ":" + block().line();
  }
}
