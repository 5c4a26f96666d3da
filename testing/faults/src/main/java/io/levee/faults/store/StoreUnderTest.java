package io.levee.faults.store;

import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.InspectorMain;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.store.child.Workload;
import io.levee.faults.store.child.WorkloadMain;
import io.levee.faults.system.Directories;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A store directory with its ledger and the transcript of the processes that have used it. */
public final class StoreUnderTest implements AutoCloseable {

  private final Testbed testbed;
  private final Path directory;
  private final Path scratch;
  private final StoreSettings settings;
  private final Ledger.Guarantee guarantee;
  private final List<Event> transcript = new ArrayList<>();
  private Ledger ledger = new Ledger();
  private Optional<StoreProcess> running = Optional.empty();

  public StoreUnderTest(
      Testbed testbed, Path directory, StoreSettings settings, Ledger.Guarantee guarantee)
      throws IOException {
    this.testbed = testbed;
    this.directory = directory;
    this.scratch = testbed.newMemoryDirectory();
    this.settings = settings;
    this.guarantee = guarantee;
  }

  public Path directory() {
    return directory;
  }

  public StoreSettings settings() {
    return settings;
  }

  public Ledger copyLedger() {
    return ledger.copy();
  }

  /** Replaces the store with a copy of {@code source}, of which {@code expected} is the ledger. */
  public void restore(Path source, Ledger expected) throws IOException {
    Directories.copy(source, directory);
    ledger = expected.copy();
  }

  public StoreProcess start(Workload workload) throws IOException {
    return start(testbed.product(), List.of(), List.of(), workload);
  }

  /** Starts the workload. {@link #finish} or {@link #close} ends the process. */
  public StoreProcess start(
      ProductBuild build, List<String> wrapper, List<String> jvmOptions, Workload workload)
      throws IOException {
    Launcher launcher =
        build.launcher(
            jvmOptions,
            WorkloadMain.class,
            directory.toString(),
            settings.format(),
            workload.format());
    transcript.add(
        new Event(Event.Type.OTHER, String.join(" ", wrapper) + " " + settings + " " + workload));
    StoreProcess child = StoreProcess.start(launcher.wrapper(wrapper));
    running = Optional.of(child);
    return child;
  }

  /** Kills the workload if it still runs, and returns its events. */
  public List<Event> finish() {
    running.ifPresent(StoreProcess::close);
    List<Event> events = running.map(StoreProcess::takeEvents).orElse(List.of());
    running = Optional.empty();
    transcript.addAll(events);
    return events;
  }

  /** Enters a workload's events into the ledger, and checks what it read when it started. */
  public void record(List<Event> events) throws BadRoundException {
    Verdicts.requireNoViolation(ledger.replay(events, guarantee));
  }

  /** Finishes and records a workload that must have run without trouble until now. */
  public List<Event> finishHealthy() throws BadRoundException {
    boolean died = running.orElseThrow().hasEnded();
    List<Event> events = finish();
    Verdicts.requireHealthy(events);
    if (died && !Event.any(events, Event.Type.CLOSED)) {
      throw Verdicts.abort(events);
    }
    record(events);
    return events;
  }

  /** Runs a finite workload without faults, then closes or kills the store as it asks. */
  public void populate(ProductBuild build, Workload workload)
      throws IOException, InterruptedException, BadRoundException {
    StoreProcess child = start(build, List.of(), List.of(), workload);
    child.await(workload.close() ? Event.Type.CLOSED : Event.Type.IDLE, 1);
    finishHealthy();
  }

  /** Checks a copy of the store, so that the next workload still has to recover the original. */
  public void verify() throws IOException, InterruptedException, BadRoundException {
    Verdicts.requireNoViolation(ledger.copy().replay(readCopy(directory), guarantee));
  }

  /** Opens, reads and checks a copy of {@code source}. */
  public List<Event> readCopy(Path source)
      throws IOException, InterruptedException, BadRoundException {
    Path copy = scratch.resolve("copy");
    Directories.copy(source, copy);
    Inspectors.Request request =
        new Inspectors.Request(InspectorMain.Mode.VERIFY, copy, settings.withoutHousekeeping(), 0);
    List<Event> events = testbed.inspectors().inspect(request, transcript);
    Verdicts.requireHealthy(events);
    return events;
  }

  /** Saves the store as the fault left it, and the transcript. */
  void keep(Path target) throws IOException {
    finish();
    Directories.copy(directory, target.resolve("store"));
    Files.write(target.resolve("events.txt"), transcript.stream().map(Event::toString).toList());
  }

  @Override
  public void close() throws IOException {
    finish();
    Directories.delete(scratch);
  }
}
