package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Stands in for the kubelet: runs a pod's rendered command, probes it and stops it. */
final class Pod {

  private final Container container;
  private final String address;
  private final Path output;
  private final Process process;
  private final ScheduledExecutorService probes = Executors.newScheduledThreadPool(3);
  private volatile boolean started;
  private volatile Instant readySince;
  private volatile String failedProbe;

  Pod(Container container, String address) throws IOException {
    this.container = container;
    this.address = address;
    output = container.directory().resolve(container.pod() + "-" + address + ".log");
    List<String> command = container.broker().list("command").stream().map(Manifest::text).toList();
    process = container.start(command, output);
    schedule("startupProbe", () -> started = true, () -> failedProbe = "startup");
    schedule("livenessProbe", () -> {}, () -> failedProbe = "liveness");
    schedule(
        "readinessProbe",
        () -> readySince = readySince == null ? Instant.now() : readySince,
        () -> readySince = null);
  }

  /** The startup probe runs until it passes, and the others from then on. */
  private void schedule(String name, Runnable passed, Runnable failed) {
    Manifest probe = container.broker().at(name);
    int needed = probe.at("successThreshold").value() instanceof Integer count ? count : 1;
    AtomicInteger successes = new AtomicInteger();
    AtomicInteger failures = new AtomicInteger();
    Runnable check =
        () -> {
          if (started == name.equals("startupProbe")) {
            return;
          }
          if (answers(probe, probe.text("httpGet", "path"))) {
            failures.set(0);
            if (successes.incrementAndGet() >= needed) {
              passed.run();
            }
          } else {
            successes.set(0);
            if (failures.incrementAndGet() >= probe.number("failureThreshold")) {
              failed.run();
            }
          }
        };
    var _ = probes.scheduleAtFixedRate(check, 0, probe.number("periodSeconds"), TimeUnit.SECONDS);
  }

  private boolean answers(Manifest probe, String path) {
    Manifest port = container.broker().at("ports").named(probe.text("httpGet", "port"));
    URI uri = URI.create("http://" + address + ":" + port.number("containerPort") + path);
    try {
      HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      request.setConnectTimeout(1000 * probe.number("timeoutSeconds"));
      request.setReadTimeout(1000 * probe.number("timeoutSeconds"));
      int status = request.getResponseCode();
      request.disconnect();
      return status == 200;
    } catch (IOException noAnswer) {
      return false;
    }
  }

  boolean answers(String path) {
    return answers(container.broker().at("livenessProbe"), path);
  }

  /** Fails if Kubernetes would have restarted the container. */
  boolean isReadyFor(int seconds) {
    assertThat(process.isAlive()).as("%s runs", container.pod()).isTrue();
    assertThat(failedProbe).as("the failed probe of %s", container.pod()).isNull();
    Instant since = readySince;
    return since != null && since.plusSeconds(seconds).isBefore(Instant.now());
  }

  private ProcessHandle firstProcess() {
    return process.children().findFirst().orElseThrow();
  }

  String commandLine() throws IOException {
    return Files.readString(Path.of("/proc/" + firstProcess().pid() + "/cmdline"));
  }

  /**
   * Runs the preStop hook, sends SIGTERM whatever its result, and returns the hook's output. The
   * broker must exit as after that signal, within the grace period.
   */
  String terminate() throws IOException, InterruptedException {
    probes.shutdownNow();
    int grace = container.spec().number("terminationGracePeriodSeconds");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(grace);
    Path said = Path.of(output + ".hook");
    List<Manifest> hook = container.broker().list("lifecycle", "preStop", "exec", "command");
    int status = container.start(hook.stream().map(Manifest::text).toList(), said).waitFor();
    assertThat(status).as("the hook's status: %s", Files.readString(said)).isIn(0, 1, 3);
    firstProcess().destroy();
    assertThat(process.waitFor(end - System.nanoTime(), TimeUnit.NANOSECONDS))
        .as("%s stops", container.pod())
        .isTrue();
    assertThat(process.exitValue()).isEqualTo(143);
    return Files.readString(said);
  }

  void kill() throws InterruptedException {
    probes.shutdownNow();
    process.children().forEach(ProcessHandle::destroyForcibly);
    process.waitFor();
  }

  String log() throws IOException {
    return Files.readString(output);
  }
}
