package io.levee.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.examples.manual.MarkdownPage.CodeBlock;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dependencies that the manual states are enough on every platform. */
final class StatedDependenciesTest {

  private static final String STORE_ALONE =
      "<dependency><artifactId>levee-store-leveldb</artifactId></dependency>";

  private final Poms poms;
  private final MarkdownPage readme;
  private final MarkdownPage embed;

  @TempDir Path directory;

  StatedDependenciesTest() throws IOException {
    poms = Poms.read();
    readme = MarkdownPage.read(MarkdownPage.ROOT.resolve("README.md"));
    embed = MarkdownPage.read(MarkdownPage.ROOT.resolve("docs/embed/embed.md"));
  }

  @Test
  void everySnippetBringsInBothIndexes() throws IOException {
    List<String> checked = new ArrayList<>();
    for (MarkdownPage page : MarkdownPage.manual()) {
      for (String snippet : snippets(page)) {
        assertThat(poms.resolve(snippet))
            .as("the dependencies in %s", page.name())
            .contains("leveldbjni-all", "levee-store-rocksdb", "rocksdbjni");
        checked.add(page.name());
      }
    }
    assertThat(checked)
        .contains(
            "docs/embed/embed.md", "docs/embed/spring-boot.md", "docs/embed/spring-service.md");
  }

  @Test
  void theStoreAloneStaysLean() throws IOException {
    assertThat(poms.resolve(STORE_ALONE))
        .containsExactlyInAnyOrder(
            "levee-store-leveldb",
            "levee-store-api",
            "levee-store-log",
            "levee-store-engine",
            "leveldbjni-all",
            "slf4j-api");
  }

  /** Beside the adapter for ActiveMQ 5.19, it would be a second copy of each class. */
  @Test
  void noEngineBringsInTheAdapter() throws IOException {
    for (String library : List.of("levee-store-ratis", "levee-store-rocksdb")) {
      assertThat(poms.resolve(STORE_ALONE.replace("levee-store-leveldb", library)))
          .contains(library)
          .doesNotContain("levee-jms-adapter");
    }
  }

  @Test
  @Tag("smoke")
  void theReadmeExampleUsesRocksDbWhereLevelDbDoesNotLoad() throws IOException {
    runReadmeExample(snippets(embed).get(0), withoutLevelDb());

    assertThat(directory.resolve("example-data/store/FORMAT-2-ROCKSDB")).exists();
  }

  @Test
  @Tag("slow")
  void theReadmeExamplePrefersLevelDbAndThenNeedsNoRocksDb() throws IOException {
    assumeTrue(Platform.hasLevelDb(), Platform.NEEDS_LEVELDB);
    for (String dependencies : List.of(snippets(embed).get(0), STORE_ALONE)) {
      runReadmeExample(dependencies, List.of());

      Path store = directory.resolve("example-data/store");
      assertThat(store.resolve("FORMAT-2")).exists();
      assertThat(store.resolve("FORMAT-2-ROCKSDB")).doesNotExist();
      Files.move(store, Files.createTempDirectory(directory, "used").resolve("store"));
    }
  }

  @Test
  @Tag("slow")
  void theStoreAloneNamesTheMissingDependency() {
    List<String> options = withoutLevelDb();

    assertThatThrownBy(() -> runReadmeExample(STORE_ALONE, options))
        .hasMessageContaining("add io.levee:levee-store-rocksdb");
  }

  /** On Linux, LevelDB's loader takes arm64 for ARM, and RocksDB's takes it for x86_64. */
  private static List<String> withoutLevelDb() {
    if (!Platform.hasLevelDb()) {
      return List.of();
    }
    assumeTrue(Platform.isLinux(), "needs Linux");
    return List.of("-Dos.arch=arm64");
  }

  private void runReadmeExample(String dependencies, List<String> jvmOptions) throws IOException {
    JavaExample example = JavaExample.firstProgramOf(readme);
    Files.writeString(directory.resolve("Example.java"), example.program().source());

    String output =
        Launcher.jdkTool("java")
            .directory(directory)
            .arguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .arguments(jvmOptions)
            .arguments("-cp", poms.classPath(poms.resolve(dependencies)), "Example.java")
            .run();

    assertThat(output.lines()).containsSequence(example.output().lines().toList());
  }

  private static List<String> snippets(MarkdownPage page) {
    return page.blocks().stream()
        .map(CodeBlock::text)
        .filter(text -> text.contains("<dependency>") && text.contains("io.levee"))
        .toList();
  }
}
