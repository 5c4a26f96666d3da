package io.levee.faults.cluster.swarm;

import io.levee.system.ClusterBuilder;
import io.levee.system.TestBroker;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/** Class data sharing for the brokers, because their starts take most of a round's CPU time. */
final class ClassArchive {

  private final Path directory;
  private final Path options;
  private final Path recording;

  /** Has the brokers of {@code cluster} record their classes until {@link #createFrom}. */
  ClassArchive(ClusterBuilder cluster, Path directory) throws IOException {
    this.directory = Files.createDirectory(directory);
    this.options = directory.resolve("jvm.options");
    this.recording = directory.resolve("recording.jsa");
    Files.writeString(options, "\"-XX:ArchiveClassesAtExit=" + recording + "\"");
    cluster.classPath(jarsOnly()).jvmOptions("@" + options, "-Xlog:cds*=off");
  }

  /** Stops {@code node}, whose JVM writes the archive as it exits. All later starts use it. */
  void createFrom(TestBroker node) throws IOException, InterruptedException {
    node.terminate();
    Path archive = Files.move(recording, directory.resolve("classes.jsa"));
    Files.writeString(options, "\"-XX:SharedArchiveFile=" + archive + "\"");
  }

  /** The JVM archives no classes from directories. */
  private String jarsOnly() throws IOException {
    List<String> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (entry.isEmpty()) {
        continue; // Surefire's class path ends in a separator
      }
      if (Files.isDirectory(Path.of(entry))) {
        String jar = directory.resolve(jars.size() + ".jar").toString();
        int status =
            ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "-c0Mf", jar, "-C", entry, ".");
        if (status != 0) {
          throw new IOException("Cannot pack " + entry + " into " + jar);
        }
        jars.add(jar);
      } else {
        jars.add(entry);
      }
    }
    return String.join(File.pathSeparator, jars);
  }
}
