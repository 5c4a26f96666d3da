package io.levee.perf.contest;

import io.levee.perf.process.Build;
import io.levee.perf.result.SyncDelay;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts the JVMs of all peers of a run with the same options and the same sync delay. */
public record PeerJvms(
    List<String> options,
    SyncDelay syncDelay,
    Optional<SyncDelayLibrary> library,
    Optional<Build> baseline,
    List<String> variantOptions) {
  public PeerJvms {
    options = List.copyOf(options);
    variantOptions = List.copyOf(variantOptions);
  }

  /** Returns JVMs of this build, without a sync delay. */
  public static PeerJvms withOptions(List<String> options) {
    return new PeerJvms(options, SyncDelay.NONE, Optional.empty(), Optional.empty(), List.of());
  }

  /** Adds the build that the peer {@link Trial#BASELINE} runs. */
  public PeerJvms withBaseline(Optional<Build> build) {
    return new PeerJvms(options, syncDelay, library, build, variantOptions);
  }

  /** Sets the options that the peer {@link Trial#VARIANT} has after those of all peers. */
  public PeerJvms withVariant(List<String> more) {
    return new PeerJvms(options, syncDelay, library, baseline, more);
  }

  /** Adds a sync delay, whose library is compiled into {@code directory}. */
  public PeerJvms withSyncDelay(SyncDelay delay, Path directory) throws IOException {

    Optional<SyncDelayLibrary> compiled =
        delay.equals(SyncDelay.NONE)
            ? Optional.empty()
            : Optional.of(SyncDelayLibrary.compile(delay, SyncDelayLibrary.COMPILER, directory));
    return new PeerJvms(options, delay, compiled, baseline, variantOptions);
  }

  /**
   * Changes the delay that {@link #withSyncDelay} added, also in the JVMs that are running.
   *
   * @return these JVMs with that delay; this object must not be used any more
   */
  public PeerJvms switchSyncDelay(SyncDelay delay) throws IOException {
    if (!delay.equals(syncDelay)) {
      library.orElseThrow(() -> new IllegalStateException("no sync delay was added")).set(delay);
    }
    return new PeerJvms(options, delay, library, baseline, variantOptions);
  }

  /** Returns the entries for the run's environment. */
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    baseline.ifPresent(build -> facts.put(Trial.BASELINE, build.commit()));
    facts.put("java options", String.join(" ", options));
    if (!variantOptions.isEmpty()) {
      facts.put("more java options of the variant", String.join(" ", variantOptions));
    }
    facts.putAll(syncDelay.facts());
    return facts;
  }

  /** Returns the command that starts {@code main} for a peer. */
  Launcher launcher(String peer, Class<?> main) {
    List<String> all = new ArrayList<>();
    all.add("-XX:+ExitOnOutOfMemoryError"); // a broker would otherwise stay up and do nothing
    all.add("-XX:+DisplayVMOutputToStderr"); // only that stream is quoted when a peer fails
    all.addAll(options);
    if (peer.equals(Trial.VARIANT)) {
      all.addAll(variantOptions);
    }
    Launcher java = Launcher.java(build(peer).classPath(), all, main);
    return library.map(each -> each.preloadInto(java)).orElse(java);
  }

  private Build build(String peer) {
    if (!peer.equals(Trial.BASELINE)) {
      return Build.running();
    }
    return baseline.orElseThrow(() ->
        new IllegalArgumentException(
            "the peer '%s' needs another build; name its checkout with --baseline"
                .formatted(peer)));
  }
}
