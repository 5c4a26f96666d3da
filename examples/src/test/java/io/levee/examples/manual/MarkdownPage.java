package io.levee.examples.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Markdown file, split into fenced code blocks and the prose around them.
 *
 * @param file its absolute path
 * @param prose the text outside the blocks
 * @param blocks the fenced blocks, in order
 */
record MarkdownPage(Path file, String prose, List<CodeBlock> blocks) {

  /** The root of the repository. */
  static final Path ROOT = root();

  private static final Pattern FENCE = Pattern.compile("([ >]*)(`{3,}|~{3,}) *(\\w*)[^`]*");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.*?) *$");
  private static final Pattern CODE_SPAN = Pattern.compile("(`+).+?\\1");
  private static final Pattern LINK =
      Pattern.compile("(?m)(?:\\]\\(|^\\[[^\\]^]+\\]: +)([^)\\s]+)");

  /** A fenced block; {@code line} is the number of its opening fence. */
  record CodeBlock(int line, String language, String text) {}

  private static Path root() {
    Path directory = Path.of(System.getProperty("basedir", "")).toAbsolutePath();
    while (!Files.isDirectory(directory.resolve("docs"))) {
      directory = directory.getParent();
    }
    return directory;
  }

  /** The README, the changelog and every page under {@code docs}. */
  static List<MarkdownPage> manual() throws IOException {
    List<MarkdownPage> pages = new ArrayList<>();
    pages.add(read(ROOT.resolve("README.md")));
    pages.add(read(ROOT.resolve("CHANGELOG.md")));
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      for (Path file : files.filter(MarkdownPage::isMarkdown).sorted().toList()) {
        pages.add(read(file));
      }
    }
    return pages;
  }

  /** The pages in the root directory, and those beside the sources of each module. */
  static List<MarkdownPage> besideCode() throws IOException {
    List<MarkdownPage> pages = new ArrayList<>();
    addModulePages(ROOT, pages);
    return pages;
  }

  private static void addModulePages(Path directory, List<MarkdownPage> pages) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        if (isMarkdown(file)) {
          pages.add(read(file));
        } else if (holdsModules(file)) {
          addModulePages(file, pages);
        }
      }
    }
  }

  private static boolean holdsModules(Path directory) {
    return Files.exists(directory.resolve("pom.xml"))
        || Stream.of("engines", "integrations", "testing")
            .map(ROOT::resolve)
            .anyMatch(directory::equals);
  }

  static boolean isMarkdown(Path file) {
    return file.toString().endsWith(".md");
  }

  static MarkdownPage read(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    StringBuilder prose = new StringBuilder();
    List<CodeBlock> blocks = new ArrayList<>();
    int next = 0;
    while (next < lines.size()) {
      String line = lines.get(next++);
      Matcher fence = FENCE.matcher(line);
      if (!fence.matches()) {
        prose.append(line).append('\n');
        continue;
      }
      int opening = next;
      StringBuilder text = new StringBuilder();
      String indent = "^[ >]{0," + fence.group(1).length() + "}";
      while (next < lines.size() && !lines.get(next).matches("[ >]*" + fence.group(2) + "+ *")) {
        text.append(lines.get(next++).replaceFirst(indent, "")).append('\n');
      }
      if (next++ == lines.size()) {
        throw new AssertionError(file + ":" + opening + ": the code block is never closed");
      }
      blocks.add(new CodeBlock(opening, fence.group(3).toLowerCase(Locale.ROOT), text.toString()));
    }
    return new MarkdownPage(file, prose.toString(), blocks);
  }

  /** The path relative to the repository. */
  String name() {
    return ROOT.relativize(file).toString();
  }

  /** The targets of links and images that have no URL scheme. */
  List<String> relativeLinks() {
    return LINK.matcher(CODE_SPAN.matcher(prose).replaceAll(""))
        .results()
        .map(link -> link.group(1))
        .filter(target -> !target.matches("[a-z]+:.*"))
        .toList();
  }

  /** The anchors that GitHub generates for the headings. */
  Set<String> anchors() {
    Set<String> anchors = new HashSet<>();
    for (Matcher heading = HEADING.matcher(prose); heading.find(); ) {
      String slug =
          heading
              .group(1)
              .replaceAll("\\]\\([^)]*\\)", "")
              .toLowerCase(Locale.ROOT)
              .replaceAll("[^\\p{L}\\p{N} _-]", "")
              .replace(' ', '-');
      String anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }
}
