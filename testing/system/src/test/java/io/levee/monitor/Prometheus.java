package io.levee.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.Checkout;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A Prometheus server on loopback with the shipped rules, whose waiting times are cut to 1 s. */
final class Prometheus implements AutoCloseable {

  static final Path RULES = Checkout.file("integrations/monitor/src/main/prometheus/alerts.yml");

  private final Http api = Http.onFreePort();
  private final Process process;

  Prometheus(Path directory, Map<String, List<Http>> jobs) throws IOException {
    Files.writeString(
        directory.resolve("alerts.yml"),
        Files.readString(RULES).replaceAll("(?m)^( +for:) .*", "$1 1s"));
    StringBuilder config =
        new StringBuilder(
            """
            global: {scrape_interval: 1s, evaluation_interval: 500ms}
            rule_files: [alerts.yml]
            scrape_configs:
            """);
    jobs.forEach((job, targets) ->
        config.append(
            "  - {job_name: %s, static_configs: [{targets: %s}]}\n"
                .formatted(job, targets.stream().map(it -> "'" + it.address() + "'").toList())));
    Files.writeString(directory.resolve("prometheus.yml"), config);
    process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=data",
                "--web.listen-address=" + api.address())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
  }

  /** The series of an instant query. */
  JsonNode query(String expression) throws IOException {
    Http.Reply reply = api.get("/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
    assertThat(reply.status()).as(reply.body()).isEqualTo(200);
    return new ObjectMapper().readTree(reply.body()).at("/data/result");
  }

  List<String> firing(String job) throws IOException {
    return query("ALERTS{alertstate='firing',job='" + job + "'}").findValuesAsText("alertname");
  }

  /** Runs {@code promtool}, and fails the test unless it succeeds. */
  static void promtool(String input, String... arguments) throws Exception {
    List<String> command = Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toList();
    Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (var in = tool.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
    assertThat(tool.waitFor()).as(output).isZero();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
