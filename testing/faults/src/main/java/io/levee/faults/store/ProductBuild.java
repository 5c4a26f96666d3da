package io.levee.faults.store;

import io.levee.engine.IndexType;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.store.child.Workload;
import io.levee.faults.store.child.WorkloadMain;
import io.levee.faults.system.Directories;
import io.levee.testkit.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** A private copy of one build of the product, and the options of short-lived JVMs on it. */
public final class ProductBuild {

  private static final List<String> OPTIONS =
      List.of(
          "-Xmx256m",
          "-Xshare:auto",
          "-XX:TieredStopAtLevel=1",
          "-XX:CompileThresholdScaling=4",
          "-XX:+UseSerialGC",
          "-XX:-UsePerfData",
          "-XX:-CreateCoredumpOnCrash",
          "-Dorg.slf4j.simpleLogger.showThreadName=false",
          "-Dorg.slf4j.simpleLogger.showDateTime=false",
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=info");

  private final Path directory;
  private final String classPath;
  private final Optional<IndexType> index;
  private final Path archive;

  private ProductBuild(Path directory, String classPath, Optional<IndexType> index, Class<?> main) {
    this.directory = directory;
    this.classPath = classPath;
    this.index = index;
    this.archive = directory.resolve(main.getSimpleName() + ".jsa");
  }

  /**
   * RocksDB's library is 14 MB, which would dominate every copy of a store and every small disk.
   */
  private List<String> indexOptions(IndexType index) {
    String choice = "-Dlevee.index=" + index.id();
    return index == IndexType.ROCKSDB
        ? List.of(choice, "-Dlevee.native.dir=" + directory.resolve("native"))
        : List.of(choice);
  }

  /** Copies the class path to {@code directory}, so a build during a campaign does no harm. */
  static ProductBuild prepare(List<Path> classPath, Path directory, Optional<IndexType> index)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    List<String> jars = new ArrayList<>();
    for (Path entry : classPath) {
      Path jar = directory.resolve(jars.size() + ".jar");
      if (Files.isDirectory(entry)) {
        pack(entry, jar); // class-data sharing works only with jars
        jars.add(jar.toString());
      } else if (Files.exists(entry)) {
        jars.add(Files.copy(entry, jar).toString());
      }
    }
    ProductBuild build =
        new ProductBuild(
            directory, String.join(File.pathSeparator, jars), index, WorkloadMain.class);
    build.archiveClasses();
    return build;
  }

  private static void pack(Path classes, Path jar) throws IOException {
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.setLevel(0);
      for (Path path : Directories.list(classes)) {
        if (Files.isRegularFile(classes.resolve(path))) {
          out.putNextEntry(new JarEntry(path.toString()));
          Files.copy(classes.resolve(path), out);
        }
      }
    }
  }

  /** Runs a short workload and saves its classes for class-data sharing. */
  private void archiveClasses() throws IOException, InterruptedException {
    Launcher workload =
        launcher(
            List.of("-XX:ArchiveClassesAtExit=" + archive),
            WorkloadMain.class,
            directory.resolve("store").toString(),
            StoreSettings.random(new SplittableRandom(0)).format(),
            new Workload(0, 30, Workload.FEW_STRAGGLERS, true).format());
    try (StoreProcess child = StoreProcess.start(workload)) {
      child.awaitExit();
      if (child.count(Event.Type.CONFIRMED) == 0) {
        List<Event> output = child.takeEvents().stream().limit(10).toList();
        throw new IOException("The workload does not run even without faults: " + output);
      }
    } catch (BadRoundException e) {
      throw new IOException("The workload hangs even without faults: " + e.getMessage(), e);
    }
  }

  /** Returns a launcher of {@code main} on this build. {@code jvmOptions} override the defaults. */
  public Launcher launcher(List<String> jvmOptions, Class<?> main, String... arguments) {
    List<String> options = new ArrayList<>(OPTIONS);
    index.map(this::indexOptions).ifPresent(options::addAll);
    options.add("-XX:ErrorFile=" + directory.resolve("hs_err_%p.log"));
    if (Files.exists(archive)) {
      options.add("-XX:SharedArchiveFile=" + archive);
    }
    options.addAll(jvmOptions);
    return Launcher.java(classPath, options, main).arguments(arguments);
  }

  /**
   * Runs {@code main} to its end, and returns this build with an archive of the classes it used.
   */
  public ProductBuild trainedOn(Class<?> main, String... arguments) throws IOException {
    ProductBuild build = new ProductBuild(directory, classPath, index, main);
    Files.deleteIfExists(build.archive);
    build.launcher(List.of("-XX:ArchiveClassesAtExit=" + build.archive), main, arguments).run();
    return build;
  }
}
