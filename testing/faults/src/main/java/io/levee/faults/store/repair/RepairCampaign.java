package io.levee.faults.store.repair;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.repair.RepairSample.Contents;
import io.levee.faults.store.repair.RepairSample.Shape;
import io.levee.faults.system.Directories;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.StoreRepair;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * Damages one file of a closed or killed store, repairs it, and compares the result and the report
 * with what was stored. A message may be lost only if the damaged place held its only copy.
 */
public final class RepairCampaign implements Campaign {

  private static final int FULL_MESSAGES = 100_000;
  private static final List<Shape> SHAPES = List.of(Shape.values());

  private final int messages;

  public RepairCampaign() {
    this(FULL_MESSAGES);
  }

  /** A smaller store gets smaller files, so that it has as many of each kind. */
  public RepairCampaign(int messages) {
    this.messages = messages;
  }

  @Override
  public String name() {
    return "repair";
  }

  @Override
  public int fullRounds() {
    return 400;
  }

  @Override
  public int maxSeriesLength() {
    return 50;
  }

  @Override
  public int variants() {
    return 2 * SHAPES.size();
  }

  @Override
  public boolean isCumulative() {
    return false;
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    StoreOptions options =
        StoreOptions.DEFAULT
            .withDiskReserveBytes(0)
            .withWriteBufferBytes(
                StoreOptions.DEFAULT.writeBufferBytes() * messages / FULL_MESSAGES);
    Path directory = testbed.newDirectory();
    Shape shape = SHAPES.get(number / 2 % SHAPES.size());
    boolean killed = number % 2 == 1;
    try {
      RepairSample sample =
          RepairSample.write(
              directory.resolve("store"), options, shape, messages, killed, random.nextLong());
      return new Trials(sample, killed, options, directory);
    } catch (BadRoundException e) {
      throw new IOException("The undamaged store is wrong: " + e.getMessage(), e);
    }
  }

  private static final class Trials implements Series {

    private final RepairSample sample;
    private final boolean killed;
    private final StoreOptions options;
    private final Path directory;
    private final Path damaged;
    private final Path repaired;

    Trials(RepairSample sample, boolean killed, StoreOptions options, Path directory) {
      this.sample = sample;
      this.killed = killed;
      this.options = options;
      this.directory = directory;
      this.damaged = directory.resolve("damaged");
      this.repaired = directory.resolve("repaired");
    }

    @Override
    public String run(SplittableRandom random) throws IOException, BadRoundException {
      RepairFault fault = RepairFault.choose(sample.directory(), random);
      fault.apply(sample.directory(), damaged);
      Directories.delete(repaired);
      String trial = "%s (%s, %s): ".formatted(fault, sample.shape(), killed ? "killed" : "closed");
      try {
        return fault.operation().name().toLowerCase(Locale.ROOT) + "-" + repair(fault);
      } catch (BadRoundException e) {
        throw new BadRoundException(trial, e);
      } catch (StoreException | EngineException e) {
        throw new BadRoundException("FAILED", trial + e);
      }
    }

    private String repair(RepairFault fault) throws IOException, BadRoundException {
      List<String> before = RepairSample.listing(damaged);
      RepairReport report =
          StoreRepair.repair(damaged, repaired, options, NameResolver.NONE, ProgressListener.NONE);
      require(before.equals(RepairSample.listing(damaged)), "CHANGED", "the source was changed");
      try (Engine engine = LevelDbEngine.openReadOnly(repaired, options.engineOptions()).engine()) {
        List<String> faults = StoreCheck.faults(engine);
        require(faults.isEmpty(), "INCONSISTENT", faults.toString());
      }
      Contents contents = sample.read(repaired);
      requireTruthful(report, contents);
      return judge(fault, contents, report);
    }

    private static void requireTruthful(RepairReport report, Contents contents)
        throws BadRoundException {
      int lost = contents.missing().cardinality();
      boolean changed = lost > 0 || contents.consumedAgain() > 0 || contents.misplaced() > 0;
      require(
          !(changed && report.lossless())
              && (!report.exact() || lost <= report.lost())
              && contents.consumedAgain() <= report.mayRedeliver(),
          "UNREPORTED",
          "%d lost, %d consumed again, %d in another queue, but the report says %s"
              .formatted(lost, contents.consumedAgain(), contents.misplaced(), report.lines()));
    }

    private String judge(RepairFault fault, Contents contents, RepairReport report)
        throws IOException, BadRoundException {
      int lost = contents.missing().cardinality();
      if (lost == 0) {
        return contents.consumedAgain() > 0 ? "redelivers" : report.lossless() ? "whole" : "doubt";
      }
      require(
          lost <= fault.reach() / sample.shape().leastStoredBytes() + 2,
          "LOST",
          lost + " messages, more than fit into the damaged place: " + report.lines());
      long held = RemainingCopies.count(sample, contents.missing(), damaged, fault.file());
      require(held == 0, "LOST", "other files hold " + held + " of the " + lost + " lost messages");
      return "only-copy";
    }

    private static void require(boolean condition, String outcome, String otherwise)
        throws BadRoundException {
      if (!condition) {
        throw new BadRoundException(outcome, otherwise);
      }
    }

    @Override
    public void keep(Path target) throws IOException {
      if (Files.exists(damaged)) {
        Directories.copy(damaged, target.resolve("damaged"));
      }
    }

    @Override
    public void close() throws IOException {
      Directories.delete(directory);
    }
  }
}
