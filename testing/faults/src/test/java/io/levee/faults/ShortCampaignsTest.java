package io.levee.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.engine.IndexType;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.disk.IoErrorCampaign;
import io.levee.faults.system.Prerequisites;
import io.levee.leveldb.engine.index.jni.IndexLibraries;
import io.levee.testkit.process.Platform;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A few rounds of the campaigns that need no root. {@code -Dlevee.faults.seed} varies them. */
@Execution(ExecutionMode.CONCURRENT) // an I/O error can leave a store idle for 20 s
@Tag("slow")
@Tag("harnesses")
class ShortCampaignsTest {

  private static final Path FIXTURES =
      Path.of("../compatibility/src/test/resources/fixtures/format-1");
  private static final String SEED = System.getProperty("levee.faults.seed", "1");

  private static Testbed testbed;

  @BeforeAll
  static void prepare(@TempDir Path work) throws IOException, InterruptedException {
    testbed = testbed(work, Arguments.defaultIndex());
  }

  private static Testbed testbed(Path work, Optional<IndexType> index)
      throws IOException, InterruptedException {
    List<Path> classPath =
        Testbed.ownClassPath().stream()
            .filter(entry -> Files.isDirectory(entry) || isStoreJar(entry))
            .toList();
    // A format 1 store has a LevelDB index.
    boolean migrates =
        IndexLibraries.choose(index, work, work.resolve("native")) == IndexType.LEVELDB;
    Optional<Path> fixtures = migrates ? Optional.of(FIXTURES) : Optional.empty();
    return new Testbed(classPath, work, Optional.empty(), fixtures, index);
  }

  /** As in scripts/fault-campaign: the broker's jars would only slow down each child JVM. */
  private static boolean isStoreJar(Path jar) {
    return jar.getFileName().toString().matches("(levee-store|leveldbjni|rocksdbjni|slf4j).*");
  }

  @AfterAll
  static void release() throws IOException {
    if (testbed != null) {
      testbed.close();
    }
  }

  @Test
  void kills() throws InterruptedException {
    assertGood("kill=10");
  }

  @Test
  void damage() throws InterruptedException {
    assertGood("damage=80");
  }

  @Test
  void backups() throws InterruptedException {
    assertGood("backup=3");
  }

  @Test
  void ioErrors() throws InterruptedException {
    assumeTrue(Platform.isLinux(), "needs Linux");
    for (String program : List.of("strace", "cc")) {
      assumeTrue(Prerequisites.exists(program), program + " is not installed");
    }
    try {
      new IoErrorCampaign().checkPrerequisites();
    } catch (IOException e) {
      abort("needs permission to trace a process: " + e.getMessage());
    }
    assertGood("io-error=4");
  }

  @Test
  void killsAndDamageOnRocksDb(@TempDir Path work) throws IOException, InterruptedException {
    try (Testbed rocksDb = testbed(work, Optional.of(IndexType.ROCKSDB))) {
      assertGood(rocksDb, "kill=3");
      assertGood(rocksDb, "damage=30");
    }
  }

  private static void assertGood(String selection) throws InterruptedException {
    assertGood(testbed, selection);
  }

  private static void assertGood(Testbed testbed, String selection) throws InterruptedException {
    Arguments arguments =
        Arguments.parse(List.of("--seed", SEED, "--keep", "target/bad-rounds", selection));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status = Main.runCampaigns(testbed, arguments, new PrintStream(output, true, UTF_8));
    System.out.print(output.toString(UTF_8));
    assertThat(status).as("%s", output.toString(UTF_8)).isEqualTo(Main.GOOD);
  }
}
