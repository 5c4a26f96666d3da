package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("harnesses")
final class OutagesTest {

  @Test
  void theLongestPromisedOutagesHarmNoClient(@TempDir Path directory) throws IOException {
    assumeTrue(Platform.isLinux(), "needs Linux");
    assumeTrue(Platform.isRoot(), "needs root");
    try {
      Launcher.of("unshare", "--net", "ip", "link", "add", "type", "veth").run();
    } catch (IOException e) {
      abort("needs namespaces: " + e.getMessage());
    }

    String output =
        Launcher.java(List.of(), Main.class)
            .arguments("disconnects", "--outages=4,8", "--dir=" + directory)
            .run();

    assertThat(output).contains("tuned_tls_disconnects", "dead_letters").doesNotContain("NOT MET");
  }
}
