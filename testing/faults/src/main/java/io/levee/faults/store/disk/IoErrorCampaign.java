package io.levee.faults.store.disk;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.Ledger;
import io.levee.faults.store.StoreSeries;
import io.levee.faults.store.StoreUnderTest;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.Verdicts;
import io.levee.faults.store.child.ChildOutput;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.store.child.Workload;
import io.levee.faults.system.IoFault;
import io.levee.faults.system.SlowDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Makes system calls of the workload fail, once or from then on, by strace injection. Every third
 * series has a writeback error on a {@link SlowDisk} instead.
 */
public final class IoErrorCampaign implements Campaign {

  private static final int TRANSACTIONS = 80;
  private static final int MAX_ATTEMPTS = 5;

  @Override
  public String name() {
    return "io-error";
  }

  @Override
  public int fullRounds() {
    return 200;
  }

  @Override
  public int maxSeriesLength() {
    return 4;
  }

  /** A store with a stuck index is idle for 20 s before it fails. */
  @Override
  public int threadsPerJob() {
    return 3;
  }

  @Override
  public void checkPrerequisites() throws IOException {
    IoFault.checkPrerequisites();
    SlowDisk.checkPrerequisites();
  }

  /** More than the two kinds of series, so that a short run uses all its threads. */
  @Override
  public int variants() {
    return 6;
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    Path directory = testbed.newDirectory();
    boolean writeback = number % 3 == 2;
    StoreUnderTest store =
        new StoreUnderTest(
            testbed,
            directory.resolve("store"),
            StoreSettings.random(random),
            writeback ? Ledger.Guarantee.SYNCED : Ledger.Guarantee.ALL);
    return writeback
        ? new WritebackErrors(testbed, store, directory)
        : new Injections(testbed, store, directory);
  }

  /** The disk loses the writes of one sync while other syncs run. */
  private static final class WritebackErrors extends StoreSeries {
    private final Testbed testbed;
    private final SlowDisk disk;

    WritebackErrors(Testbed testbed, StoreUnderTest store, Path directory) throws IOException {
      super(store, directory);
      this.testbed = testbed;
      this.disk = new SlowDisk(directory);
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      Workload workload =
          new Workload(random.nextLong(), TRANSACTIONS, Workload.FEW_STRAGGLERS, true);
      List<String> wrapper = disk.wrapper(random.nextInt(20, 50));
      int status = store().start(testbed.product(), wrapper, List.of(), workload).awaitExit();
      List<Event> events = store().finish();
      Verdicts.requireNoError(events);
      if (status != 0) {
        throw Verdicts.abort(events);
      }
      Verdicts.requireTimelyAnswers(events);
      store().record(events);
      boolean injected = disk.dropLostWrites();
      store().verify();
      return injected ? "writeback-" + disk.label() : "not-injected";
    }
  }

  private static final class Injections extends StoreSeries {
    private final Testbed testbed;
    private final Path trace;

    Injections(Testbed testbed, StoreUnderTest store, Path directory) {
      super(store, directory);
      this.testbed = testbed;
      this.trace = directory.resolve("strace.txt");
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      boolean lasting = random.nextBoolean();
      // A run that never reaches the chosen call tests nothing, so try an earlier one.
      for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
        IoFault fault = IoFault.choose(random, lasting, attempt);
        List<Event> events = runWith(fault, random.nextLong());
        if (IoFault.wasInjected(trace)) {
          return (lasting ? "lasting-" : "one-off-") + reaction(events);
        }
        Verdicts.requireHealthy(events);
      }
      return "not-injected";
    }

    private List<Event> runWith(IoFault fault, long seed)
        throws IOException, InterruptedException, BadRoundException {
      List<String> strace = fault.wrapper(trace);
      String output = "-D" + ChildOutput.WRITEV_PROPERTY + "=" + fault.calls().equals("write");
      Workload workload = new Workload(seed, TRANSACTIONS, Workload.FEW_STRAGGLERS, true);
      int status = store().start(testbed.product(), strace, List.of(output), workload).awaitExit();

      List<Event> events = store().finish();
      Verdicts.requireNoError(events);
      if (status != 0) {
        throw Verdicts.abort(events);
      }
      Verdicts.requireTimelyAnswers(events);
      // If the fault stopped the store during its first read, that read proves nothing.
      boolean partialRead = Event.any(events, Event.Type.READ_REFUSED);
      if (partialRead) {
        Verdicts.requireNone(events, Event.Type.CONFIRMED, "UNREADABLE");
      } else {
        store().record(events);
      }
      store().verify();
      return events;
    }

    private static String reaction(List<Event> events) {
      if (Event.any(events, Event.Type.OPEN_REFUSED)) {
        return "open-refused";
      }
      return Event.any(events, Event.Type.FAILED) ? "fail-stop" : "continued";
    }

    @Override
    public void keep(Path target) throws IOException {
      super.keep(target);
      if (Files.exists(trace)) {
        Files.copy(trace, target.resolve(trace.getFileName()));
      }
    }
  }
}
