package io.levee.faults.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Main;
import io.levee.faults.OtherCheckout;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientMatrixCommandTest {

  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

  @Test
  void unknownStackIsRefusedWithTheChoices() {
    assertThat(run("--stacks", "camel,ra-20")).isEqualTo(3);
    assertThat(errors.toString(UTF_8)).contains("--stacks needs some of [ra-10, ", "not 'ra-20'");
  }

  @Test
  void checkoutMustBeBuilt(@TempDir Path checkout) {
    assertThat(run("--checkout", checkout.toString())).isEqualTo(3);
    assertThat(errors.toString(UTF_8)).contains("Build it with mvn package");
  }

  @Test
  void checkoutReplacesTheProductButNotTheHarness(@TempDir Path checkout) throws IOException {
    Path lib = Files.createDirectories(checkout.resolve("testing/faults/target/lib"));
    Path adapter = Files.createFile(lib.resolve("levee-jms-adapter-1.0.0.jar"));
    Path testkit = Files.createFile(lib.resolve("levee-store-testkit-1.0.0.jar"));

    assertThat(ClassPaths.broker(new OtherCheckout(checkout)))
        .startsWith(adapter + File.pathSeparator)
        .doesNotContain(testkit.toString())
        .containsOnlyOnce("levee-jms-adapter");
  }

  private int run(String option, String value) {
    PrintStream stream = new PrintStream(errors, true, UTF_8);
    return Main.run(List.of("client-matrix", option, value), stream, stream);
  }
}
