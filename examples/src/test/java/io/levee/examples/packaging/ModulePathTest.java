package io.levee.examples.packaging;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A named module runs on the packaged jars without {@code --add-modules}. */
@Tag("slow")
final class ModulePathTest {

  private static final String LIBRARIES =
      "(levee-store-(?!testkit|ratis)|leveldbjni|rocksdbjni|slf4j-api).*[.]jar";

  private static final String NATIVE_ACCESS =
      "--enable-native-access=leveldbjni.all,rocksdbjni,io.levee.leveldb";

  private static final String PROGRAM =
      """
      package app;
      import io.levee.engine.IndexType;
      import io.levee.leveldb.*;
      import io.levee.store.*;
      import java.nio.file.Path;

      public class Main {
        public static void main(String[] args) {
          run(Path.of(args[0], "default"), StoreOptions.DEFAULT);
          run(Path.of(args[0], "rocksdb"), StoreOptions.DEFAULT.withIndex(IndexType.ROCKSDB));
        }

        static void run(Path directory, StoreOptions options) {
          try (MessageStore store = LevelDbMessageStore.open(directory, options)) {
            store.declare(Destination.queue("q"));
            System.out.println("opened in " + store.getClass().getModule());
          }
        }
      }
      """;

  @TempDir Path directory;

  @Test
  void theBrokersModulesMayUseTheWorkerPackage() {
    Path[] api =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(Path::of)
            .filter(entry -> entry.getFileName().toString().startsWith("levee-store-api"))
            .toArray(Path[]::new);

    assertThat(ModuleFinder.of(api).find("io.levee.store").orElseThrow().descriptor().exports())
        .filteredOn(export -> export.source().equals("io.levee.store.worker"))
        .flatExtracting(ModuleDescriptor.Exports::targets)
        .contains("io.levee.activemq", "io.levee.monitor", "io.levee.ratis");
  }

  @Test
  void requiringTheStoreIsEnoughForBothIndexes() throws IOException, InterruptedException {
    String jars =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> Path.of(entry).getFileName().toString().matches(LIBRARIES))
            .collect(joining(File.pathSeparator));
    assertThat(jars).as("the jars, which mvn verify builds").contains("levee-store-leveldb");
    Path descriptor =
        Files.writeString(
            directory.resolve("module-info.java"), "module app { requires io.levee.leveldb; }");
    Path source = Files.writeString(directory.resolve("Main.java"), PROGRAM);
    String classes = directory.resolve("classes").toString();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-p",
                    jars,
                    "-d",
                    classes,
                    descriptor.toString(),
                    source.toString()))
        .isZero();

    String modules = jars + File.pathSeparator + classes;

    assertThat(run(modules, System.getProperty("os.arch")).resolve("FORMAT-2-ROCKSDB"))
        .matches(marker -> Files.exists(marker) != Platform.hasLevelDb(), "marks only a fallback");
    if (Platform.hasLevelDb() && Platform.isLinux()) {
      // LevelDB's loader takes arm64 for ARM, and RocksDB's takes it for x86_64.
      assertThat(run(modules, "arm64").resolve("FORMAT-2-ROCKSDB")).exists();
    }
  }

  /** Returns the store that the program has created with the default options. */
  private Path run(String modules, String architecture) throws IOException {
    assertThat(Files.readString(Path.of("../docs/embed/embed.md"))).contains(NATIVE_ACCESS);
    Path stores = directory.resolve(architecture);
    String output =
        Launcher.jdkTool("java")
            .arguments("-XX:TieredStopAtLevel=1", "-Dos.arch=" + architecture, NATIVE_ACCESS)
            .arguments("-p", modules, "-m", "app/app.Main", stores.toString())
            .run();

    assertThat(output).doesNotContain("WARNING");
    assertThat(output.lines()).filteredOn("opened in module io.levee.leveldb"::equals).hasSize(2);
    return stores.resolve("default");
  }
}
