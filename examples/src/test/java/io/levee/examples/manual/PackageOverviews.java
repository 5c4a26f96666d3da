package io.levee.examples.manual;

import io.levee.examples.manual.MarkdownPage.CodeBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the Javadoc of {@code package-info.java} files as pages of the manual. A {@code pre}
 * element with a code tag is a {@link JavaExample}, and a plain one after it is its output.
 */
final class PackageOverviews {

  private static final Pattern MARGIN = Pattern.compile("(?m)^ \\* ?");
  private static final Pattern BLOCK =
      Pattern.compile("<pre>\\{@code\n(.*?)}</pre>|<pre>\n(.*?)</pre>", Pattern.DOTALL);

  /** Its example needs ActiveMQ on the class path, so that module's own tests run it. */
  private static final Path ADAPTER = Path.of("io/levee/activemq/package-info.java");

  private PackageOverviews() {}

  /** The overviews in the main sources of all modules. */
  static List<MarkdownPage> all() throws IOException {
    List<MarkdownPage> pages = new ArrayList<>();
    for (Path module : Poms.read().modules().values()) {
      for (Path file : packageInfos(module.resolve("src/main/java"))) {
        pages.add(read(file));
      }
    }
    return pages;
  }

  private static List<Path> packageInfos(Path sources) throws IOException {
    if (!Files.isDirectory(sources)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .filter(file -> file.endsWith("package-info.java") && !file.endsWith(ADAPTER))
          .sorted()
          .toList();
    }
  }

  private static MarkdownPage read(Path file) throws IOException {
    String text = MARGIN.matcher(String.join("\n", Files.readAllLines(file))).replaceAll("");
    List<CodeBlock> blocks = BLOCK.matcher(text).results().map(pre -> block(text, pre)).toList();
    return new MarkdownPage(file, BLOCK.matcher(text).replaceAll(""), blocks);
  }

  private static CodeBlock block(String text, MatchResult pre) {
    int line = (int) text.substring(0, pre.start() + 1).lines().count();
    return pre.group(1) != null
        ? new CodeBlock(line, "java", pre.group(1))
        : new CodeBlock(line, "text", pre.group(2));
  }
}
