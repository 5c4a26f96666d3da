package io.levee.conformance;

import io.levee.conformance.agent.StoreAgent;
import io.levee.conformance.agent.StoreChoice;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Runs test classes, each in a process, a directory and, where the machine allows it, a network of
 * its own. Results stay; of a class that failed, all that it wrote stays too.
 */
final class ClassRunner {

  /** Hears of a class as soon as it ended. */
  interface Listener {
    void ended(ListedClass test, Store store, ClassResult result);
  }

  private final Path root;
  private final Network network;
  private final Duration limit;
  private final Path agent;
  private final String commit;

  /**
   * @param root the directory above all others
   * @param limit after which a class is stopped
   * @param commit the Levee commit that is run
   */
  ClassRunner(Path root, Network network, Duration limit, String commit) throws IOException {
    this.commit = commit;
    this.root = Files.createDirectories(root.toAbsolutePath());
    this.network = network;
    this.limit = limit;
    this.agent = writeAgent(Files.createTempFile(this.root, "agent", ".jar"));
  }

  /** Names the agent only: its class is on the class path like all others. */
  private static Path writeAgent(Path jar) throws IOException {
    jar.toFile().deleteOnExit();
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", StoreAgent.class.getName());
    try (OutputStream file = Files.newOutputStream(jar);
        JarOutputStream written = new JarOutputStream(file, manifest)) {
      written.finish();
    }
    return jar;
  }

  /** Runs up to {@code jobs} classes side by side, or one at a time if they share the network. */
  void runAll(List<ListedClass> tests, List<Store> stores, int jobs, Listener listener)
      throws IOException, InterruptedException {
    ExecutorService processes = Executors.newFixedThreadPool(network.isShared() ? 1 : jobs);
    try {
      List<Future<Void>> running = new ArrayList<>();
      for (ListedClass test : tests) {
        for (Store store : stores) {
          Callable<Void> one =
              () -> {
                listener.ended(test, store, run(test, store));
                return null;
              };
          running.add(processes.submit(one));
        }
      }
      for (Future<Void> one : running) {
        one.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("Could not run a test class", e.getCause());
    } finally {
      processes.shutdownNow();
    }
  }

  private ClassResult run(ListedClass test, Store store) throws IOException, InterruptedException {
    Path place = root.resolve(store.id()).resolve(test.name());
    Path outcomes = outcomes(test, store);
    DurableFiles.deleteTree(place);
    // Several tests take these for granted: the default data directory, and Maven's.
    Files.createDirectories(place.resolve("activemq-data"));
    Files.createDirectories(place.resolve("target"));
    Files.write(outcomes, List.of());
    Files.writeString(commitFile(test, store), commit);
    Launcher launcher = launcher(test, store, outcomes).wrapper(network.prefix()).directory(place);
    try (ChildProcess process = launcher.outputTo(place.resolve("output.txt")).start()) {
      if (!process.endsWithin(limit)) {
        writeThreads(process, place.resolve("threads.txt"));
      }
    }
    ClassResult result = ClassResult.read(outcomes);
    if (result.failures().isEmpty()) {
      DurableFiles.deleteTree(place);
    }
    return result;
  }

  /** What a class waits for that does not end. */
  private static void writeThreads(ChildProcess process, Path file)
      throws IOException, InterruptedException {
    Launcher jstack = Launcher.jdkTool("jstack").arguments(String.valueOf(process.handle().pid()));
    try (ChildProcess writing = jstack.outputTo(file).start()) {
      writing.endsWithin(Duration.ofMinutes(1));
    }
  }

  /** What the class did when it was run last. */
  Optional<ClassResult> last(ListedClass test, Store store) throws IOException {
    Path outcomes = outcomes(test, store);
    return Files.exists(outcomes)
        ? Optional.of(ClassResult.read(outcomes).without(test.leftOut().keySet()))
        : Optional.empty();
  }

  /** The commit of the last run on Levee, which may be older than this runner's. */
  String lastCommit(ListedClass test) throws IOException {
    Path file = commitFile(test, Store.LEVEE);
    return Files.exists(file) ? Files.readString(file) : LeveeCommits.UNKNOWN;
  }

  private Path commitFile(ListedClass test, Store store) {
    return outcomes(test, store).resolveSibling(test.name() + ".commit");
  }

  private Path outcomes(ListedClass test, Store store) {
    return root.resolve(store.id()).resolve(test.name() + ".txt");
  }

  private Launcher launcher(ListedClass test, Store store, Path outcomes) {
    StoreChoice choice = new StoreChoice(store == Store.LEVEE, test.inMemoryToo(), test.asKahaDb());
    List<String> options = new ArrayList<>();
    options.addAll(List.of("-ea", "-Xmx768m", "-javaagent:" + agent + "=" + choice));
    // Most classes are over before the second compiler has earned what it costs.
    options.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    options.add("-Djava.net.preferIPv4Stack=true");
    options.add("-Dorg.apache.activemq.AutoFailTestSupport.disableSystemExit=true");
    options.add("-Dorg.apache.activemq.broker.jmx.createConnector=false");
    return Launcher.java(options, OneClass.class)
        .arguments(outcomes.toString(), test.className())
        .arguments(List.copyOf(test.leftOut().keySet()));
  }
}
