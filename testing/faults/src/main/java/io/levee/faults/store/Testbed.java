package io.levee.faults.store;

import io.levee.engine.IndexType;
import io.levee.faults.system.Directories;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What all campaigns of a run share: builds of the product, inspectors and scratch space. */
public final class Testbed implements AutoCloseable {

  private static final Path SHARED_MEMORY = Path.of("/dev/shm");
  private static final long MIN_SHARED_MEMORY_BYTES = 1L << 30;

  private final Path work;
  private final Path memory;
  private final ProductBuild product;
  private final Optional<ProductBuild> baseline;
  private final Optional<Path> fixtures;
  private final Inspectors inspectors;

  /**
   * Prepares the builds and the scratch space.
   *
   * @param classPath of the child JVMs: the product and the classes of this module
   * @param work an empty directory, which the caller deletes
   * @param baseline a built checkout that writes format 1
   * @param fixtures a directory of zipped format 1 stores, used without a baseline
   * @param index of the stores that the product creates; empty for the default
   */
  public Testbed(
      List<Path> classPath,
      Path work,
      Optional<Path> baseline,
      Optional<Path> fixtures,
      Optional<IndexType> index)
      throws IOException, InterruptedException {
    this.work = work;
    this.fixtures = fixtures;
    this.product = ProductBuild.prepare(classPath, work.resolve("product"), index);
    this.baseline =
        baseline.isEmpty()
            ? Optional.empty()
            : Optional.of(
                ProductBuild.prepare(
                    classPath(
                        baseline.get().resolve("levee-cli/target/lib"),
                        "(levee-store|leveldbjni|slf4j).*"),
                    work.resolve("baseline"),
                    Optional.empty()));
    this.inspectors = new Inspectors(product);
    this.memory = createMemoryDirectory(work);
  }

  /** Returns the class path of this JVM. */
  public static List<Path> ownClassPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !entry.isEmpty())
        .map(Path::of)
        .toList();
  }

  /** Returns the classes of this module, and the jars of another build that match {@code names}. */
  public static List<Path> classPath(Path libraries, String names) throws IOException {
    List<Path> classPath = new ArrayList<>();
    try (Stream<Path> jars = Files.list(libraries)) {
      classPath.add(
          Path.of(Testbed.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
      jars.filter(jar -> jar.getFileName().toString().matches(names))
          .sorted()
          .forEach(classPath::add);
    } catch (URISyntaxException e) {
      throw new IOException("Cannot locate the workload's classes", e);
    }
    return classPath;
  }

  /** Syncs on copies only cost time, so copies go to a tmpfs if a suitable one is there. */
  private static Path createMemoryDirectory(Path work) throws IOException {
    if (Files.isWritable(SHARED_MEMORY)
        && Files.getFileStore(SHARED_MEMORY).getUsableSpace() >= MIN_SHARED_MEMORY_BYTES) {
      Path directory = Files.createTempDirectory(SHARED_MEMORY, "levee-faults-");
      // A store loads its native library from its own directory, which noexec prevents.
      Path probe = Files.createFile(directory.resolve("probe"));
      if (probe.toFile().setExecutable(true) && Files.isExecutable(probe)) {
        return directory;
      }
      Directories.delete(directory);
    }
    return Files.createDirectory(work.resolve("copies"));
  }

  /** Creates a directory on disk, which is deleted after the run. */
  public Path newDirectory() throws IOException {
    return Files.createTempDirectory(work, "series-");
  }

  /** As {@link #newDirectory}, on a tmpfs if there is one. */
  public Path newMemoryDirectory() throws IOException {
    return Files.createTempDirectory(memory, "series-");
  }

  /** Returns the build under test. */
  public ProductBuild product() {
    return product;
  }

  public Optional<ProductBuild> baseline() {
    return baseline;
  }

  public Optional<Path> fixtures() {
    return fixtures;
  }

  public Inspectors inspectors() {
    return inspectors;
  }

  @Override
  public void close() throws IOException {
    inspectors.close();
    Directories.delete(memory);
  }
}
