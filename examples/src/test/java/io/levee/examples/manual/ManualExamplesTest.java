package io.levee.examples.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.examples.manual.JavaExample.Program;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compiles every Java example in the README, the manual and the package overviews, runs it on a new
 * store, and compares its output with the page. {@link JavaExample} describes how to write one.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ManualExamplesTest {

  private static final Pattern JAVA_CALL = Pattern.compile("\\w\\.\\w+\\(.*\\);");
  private static final Pattern LOOPBACK_PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d+");

  @TempDir static Path directory;

  private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
  private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8);
  private final List<JavaExample> overviewExamples;

  private ExampleRunner runner; // null before the first example

  ManualExamplesTest() throws IOException {
    overviewExamples = JavaExample.in(PackageOverviews.all());
  }

  static List<JavaExample> examples() throws IOException {
    return JavaExample.in(MarkdownPage.manual()).stream().filter(each -> !each.isBean()).toList();
  }

  /** The examples in the compatibility gate's baseline, without its deliberate breaks. */
  static List<JavaExample> releasedExamples() throws IOException {
    Path gate = MarkdownPage.ROOT.resolve("testing/compatibility/src/test/resources");
    Path root = gate.resolve("manual/4e255ec");
    List<String> breaks = Files.readAllLines(gate.resolve("breaks.txt"));
    List<MarkdownPage> pages = new ArrayList<>();
    try (Stream<Path> recorded = Files.walk(root)) {
      for (Path file : recorded.filter(MarkdownPage::isMarkdown).sorted().toList()) {
        pages.add(MarkdownPage.read(file));
      }
    }
    return JavaExample.in(root, pages).stream()
        .filter(each -> !each.isBean() && !breaks.contains("  " + each))
        .toList();
  }

  static List<JavaExample> beans() throws IOException {
    return JavaExample.in(MarkdownPage.manual()).stream().filter(JavaExample::isBean).toList();
  }

  List<JavaExample> overviewExamples() {
    return overviewExamples;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"examples", "overviewExamples"})
  @Tag("slow")
  void exampleRunsAndPrintsWhatThePageShows(JavaExample example) throws IOException {
    Program program = example.program();

    String output = run(compile(program), program.className());

    assertThat(output).as("the output of %s", example).isEqualTo(example.output());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("releasedExamples")
  @Tag("slow")
  void releasedExampleStillWorks(JavaExample example) throws IOException {
    exampleRunsAndPrintsWhatThePageShows(example);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("beans")
  void beanIsPartOfATestedApplication(JavaExample bean) throws IOException {
    Path tests =
        MarkdownPage.ROOT.resolve("integrations/spring-boot/src/test/java/io/levee/spring");
    Path jobs = MarkdownPage.ROOT.resolve("integrations/spring-boot-store/src/test/java");
    Path service = MarkdownPage.ROOT.resolve("examples/spring-service/src/main/java");
    try (Stream<Path> starter = Files.list(tests);
        Stream<Path> storeStarter = Files.walk(jobs);
        Stream<Path> example = Files.walk(service)) {
      assertThat(
              Stream.of(starter, storeStarter, example)
                  .flatMap(each -> each)
                  .filter(Files::isRegularFile))
          .anySatisfy(source ->
              assertThat(source).content(UTF_8).containsIgnoringWhitespaces(bean.block().text()));
    }
  }

  @Test
  @Tag("slow")
  void theReadmeExampleTurnsAnOrderIntoAnInvoice() throws IOException {
    MarkdownPage readme = MarkdownPage.read(MarkdownPage.ROOT.resolve("README.md"));
    Program program = JavaExample.firstProgramOf(readme).program();
    Path classes = compile(program);

    run(classes, program.className());

    Path left = ExampleRunner.filesOf(classes).resolve("example-data/store");
    try (MessageStore store = LevelDbMessageStore.openExisting(left, StoreOptions.DEFAULT)) {
      assertThat(store.find(Destination.queue("orders")).orElseThrow().messageCount()).isZero();
      assertThat(store.find(Destination.queue("invoices")).orElseThrow().messageCount()).isOne();
    }
  }

  @Test
  @Tag("slow")
  void theLogTopicExamplesAlsoRunOnTheStoreOfTheirFirstRun() throws IOException {
    MarkdownPage page = MarkdownPage.read(MarkdownPage.ROOT.resolve("docs/embed/log-topics.md"));
    for (JavaExample example : JavaExample.in(List.of(page))) {
      Program program = example.program();
      Path classes = compile(program);
      run(classes, program.className());

      assertThat(run(classes, program.className())).as("the output of %s", example).isNotEmpty();
    }
  }

  @Test
  void theReadmeAndTheDeveloperPagesHaveExamples() throws IOException {
    assertThat(examples())
        .extracting(example -> example.page().name())
        .contains(
            "README.md", "docs/embed/embed.md", "docs/embed/log-topics.md", "docs/embed/xa.md");
    assertThat(beans())
        .extracting(bean -> bean.page().name())
        .contains("README.md", "docs/embed/spring-service.md");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "store",
        "store/topic",
        "store/cluster",
        "leveldb",
        "leveldb/cluster",
        "dtx",
        "dtx/narayana",
        "narayana",
        "micrometer",
        "shell"
      })
  void apiPackageHasAnExampleInItsOverview(String name) {
    assertThat(overviewExamples())
        .anyMatch(example -> example.page().file().getParent().endsWith("io/levee/" + name));
  }

  @Test
  void javaCodeIsTaggedAsJava() throws IOException {
    for (MarkdownPage page : MarkdownPage.manual()) {
      assertThat(page.blocks())
          .as("blocks in %s that look like Java but would not be run", page.name())
          .noneMatch(
              block -> !block.language().equals("java") && JAVA_CALL.matcher(block.text()).find());
      assertThat(page.prose().lines())
          .as("indented code in %s that looks like Java but would not be run", page.name())
          .noneMatch(line -> line.startsWith("    ") && JAVA_CALL.matcher(line).find());
    }
  }

  private Path compile(Program program) throws IOException {
    Path classes = Files.createTempDirectory(directory, "example");
    Path source =
        Files.writeString(
            classes.resolve(program.className() + ".java"), onFreePorts(program.source()));
    Iterable<? extends JavaFileObject> units = files.getJavaFileObjects(source);
    List<String> options = List.of("-proc:none", "-d", classes.toString());
    StringWriter errors = new StringWriter();

    boolean compiled = compiler.getTask(errors, files, null, options, null, units).call();

    assertThat(compiled).withFailMessage(errors::toString).isTrue();
    return classes;
  }

  private static String onFreePorts(String source) {
    Map<String, String> ports = new HashMap<>();
    return LOOPBACK_PORT
        .matcher(source)
        .replaceAll(
            port -> ports.computeIfAbsent(port.group(), shown -> String.valueOf(Ports.free())));
  }

  private String run(Path classes, String mainClass) throws IOException {
    if (runner == null || !runner.isAlive()) {
      runner = new ExampleRunner(Files.createTempDirectory(directory, "runner"));
    }
    return runner.run(classes, mainClass);
  }

  @AfterAll
  void close() throws IOException {
    if (runner != null) {
      runner.close();
    }
    files.close();
  }
}
