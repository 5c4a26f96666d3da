package io.levee.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.testkit.ForkedJvm;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deployments in one JVM, each with a class loader of its own. */
@Tag("slow")
final class RedeployTest {

  @Test
  void eachDeploymentOpensTheRocksDbIndexOfTheLast(@TempDir Path directory) throws Exception {
    try (ForkedJvm server = ForkedJvm.start(Server.class, directory.toString())) {
      assertThat(server.readAll()).containsSubsequence("queues=1", "queues=2", "queues=3");
      assertThat(server.exitCode()).isZero();
    }
    assertThat(directory).isDirectoryRecursivelyContaining("glob:**/levee.native/*rocksdb*");
    assertThat(directory.resolve("store/levee.native"))
        .isDirectoryNotContaining("glob:**/levee-native-*");
  }

  /** Plays the application server. */
  public static final class Server {

    private Server() {}

    public static void main(String[] args) throws Exception {
      List<URL> jars = new ArrayList<>();
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        jars.add(Path.of(entry).toUri().toURL());
      }
      for (int number = 1; number <= 3; number++) {
        try (URLClassLoader loader =
            new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
          Thread.currentThread().setContextClassLoader(loader);
          loader
              .loadClass(Server.class.getName())
              .getMethod("deploy", String.class, int.class)
              .invoke(null, args[0], number);
        }
      }
    }

    public static void deploy(String directory, int number) throws Exception {
      LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
      adapter.setDirectory(new File(directory));
      adapter.setIndex("rocksdb");
      adapter.start();
      adapter.createQueueMessageStore(new ActiveMQQueue("queue" + number)).start();
      System.out.println("queues=" + adapter.getDestinations().size());
      adapter.stop();
    }
  }
}
