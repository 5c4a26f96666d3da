package io.levee.activemq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the example in this package's Javadoc overview. */
@Tag("slow")
class PackageOverviewTest {

  private static final Path OVERVIEW =
      Path.of(
          System.getProperty("basedir", ""), "src/main/java/io/levee/activemq/package-info.java");

  @Test
  void theExampleRunsABrokerAndClosesItsStore(@TempDir Path classes, @TempDir Path data)
      throws Exception {
    Path source = Files.writeString(classes.resolve("Example.java"), program());
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, "-proc:none", source.toString());
    assertThat(status).as(errors.toString(UTF_8)).isZero();

    URL[] path = {classes.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
      loader.loadClass("Example").getMethod("run", File.class).invoke(null, data.toFile());
    }

    try (MessageStore store =
        LevelDbMessageStore.openExisting(data.resolve("store"), StoreOptions.DEFAULT)) {
      assertThat(store.destinations()).isEmpty();
    }
  }

  private static String program() throws IOException {
    Map<Boolean, String> isImport =
        Files.readAllLines(OVERVIEW).stream()
            .dropWhile(line -> !line.endsWith("<pre>{@code"))
            .skip(1)
            .takeWhile(line -> !line.endsWith("}</pre>"))
            .map(line -> line.substring(" *".length()).strip())
            .collect(partitioningBy(line -> line.startsWith("import "), joining("\n")));
    return """
    %s
    public class Example {
      public static void run(java.io.File directory) throws Exception {
        %s
      }
    }
    """
        .formatted(isImport.get(true), isImport.get(false));
  }
}
