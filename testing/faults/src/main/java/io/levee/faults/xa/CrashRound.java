package io.levee.faults.xa;

import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One round: processes that work, die, and recover, one after the other; then the judge. */
final class CrashRound {

  private static final int ENDED = 0;

  /** These processes live for seconds: what they cost is their start. */
  private static final List<String> SMALL = List.of("-XX:+UseSerialGC", "-Xmx256m");

  private final Plan plan;
  private final List<String> output = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();

  private CrashRound(Plan plan) {
    this.plan = plan;
  }

  /**
   * What a round has come to.
   *
   * @param plan what it was to do, for people
   * @param faults what was wrong at its end, as sentences; none when all was as it must be
   * @param output what its processes printed
   */
  record Result(String plan, List<String> faults, List<String> output) {}

  /** How many points there are; as many seeds in a row go through all of them. */
  static int points() {
    return CrashPoint.values().length;
  }

  /**
   * Runs a round. Everything about it follows from its seed, but for what threads do at the same
   * time.
   *
   * @param directory where it keeps everything, and leaves it; must not exist
   */
  static Result run(Rig rig, long seed, Path directory) throws IOException {
    Files.createDirectories(directory);
    Plan plan = new Plan(rig, seed, directory.toAbsolutePath());
    CrashRound round = new CrashRound(plan);
    round.run();
    return new Result(plan.toString(), round.faults, round.output);
  }

  /** What goes wrong in the round itself is a fault of it, and no reason to stop others. */
  private void run() {
    try {
      workAndRecover();
      faults.addAll(Judge.faults(plan));
    } catch (Exception | AssertionError e) {
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      output.add(trace.toString());
      faults.add(e.toString());
    }
  }

  private void workAndRecover() throws Exception {
    work();
    if (plan.point().forced()) {
      Operator.endAll(plan);
    }
    if (plan.point().inRecovery().isPresent()) {
      recover(Recovery.HALTED, Halt.STATUS);
    }
    recover("", ENDED);
  }

  private void work() throws Exception {
    try (ForkedJvm worker = ForkedJvm.start(SMALL, Worker.class, plan.toArguments())) {
      if (plan.point().atWork().isPresent()) {
        end(worker, Halt.STATUS);
      } else {
        worker.awaitLine(Worker.WORKING);
        TimeUnit.MILLISECONDS.sleep(plan.killAfterMillis());
        worker.kill();
        output.addAll(worker.readAll());
      }
    }
  }

  private void recover(String mode, int status) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(plan.toArguments()));
    arguments.add(mode);
    try (ForkedJvm recovery =
        ForkedJvm.start(SMALL, Recovery.class, arguments.toArray(String[]::new))) {
      end(recovery, status);
    }
  }

  private void end(ForkedJvm process, int status) throws Exception {
    output.addAll(process.readAll());
    int ended = process.exitCode();
    if (ended != status) {
      faults.add("a child JVM exited with status %d, expected %d".formatted(ended, status));
    }
  }
}
