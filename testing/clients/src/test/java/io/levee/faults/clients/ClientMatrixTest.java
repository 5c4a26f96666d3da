package io.levee.faults.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Command;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClientMatrixTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @Test
  void unknownStackIsRefused() {
    assertThat(run("--stacks=camel,ra-20")).isEqualTo(Command.CANNOT_RUN);
    assertThat(output.toString(UTF_8)).contains("--stacks needs LIST, not 'camel,ra-20'");
  }

  /** Without the stacks that also stall on KahaDB for reasons of their own. */
  @Test
  @Tag("slow")
  @Tag("harnesses")
  void stacksCompleteTheirWorkThroughADropAndDeletions() {
    int status =
        run(
            "--stacks=ra-30,spring-xa-named,stomp,mqtt",
            "--only=drop,delete",
            "--rounds=1",
            "--no-control",
            "--seed=" + Long.getLong("levee.faults.seed", 1));

    assertThat(status).as(output.toString(UTF_8)).isEqualTo(Command.GOOD);
    assertThat(output.toString(UTF_8))
        .containsPattern("mqtt +[\\d.]+/[\\d.]+ +0/0")
        .containsPattern("messages: delete=[1-9]\\d* drop=[1-9]");
  }

  private int run(String... options) {
    List<String> words = Stream.concat(Stream.of("client-matrix"), Stream.of(options)).toList();
    return Command.run(
        List.of(ClientMatrix.campaign()), words, new PrintStream(output, true, UTF_8));
  }
}
