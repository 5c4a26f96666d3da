package io.levee.faults.cluster.edit;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.edit.Edits.Edit;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.system.TestBroker;
import io.levee.testkit.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A SIGKILL during one of the {@link Edits}. If the edit ends first, it aims at the next one. */
public enum EditFault implements Fault<Brokers> {
  KILL_BROKER,
  KILL_COMMAND;

  private static final int MAX_EDITS = 50;

  @Override
  public Heal inject(Round<? extends Brokers> round) throws Exception {
    Edits edits = round.run().workload(Edits.class);
    for (int tried = 0; tried < MAX_EDITS; tried++) {
      Edit edit = edits.prepareNext();
      boolean hit = interrupt(edits, edit, round.topology().active(), round.random());
      round
          .run()
          .count(
              hit ? "edits with " + Fault.label(this) : "edits that ended first",
              Fault.label(edit));
      if (hit) {
        return Heal.NONE;
      }
      edits.resume();
    }
    throw Finding.FAILED.failure(MAX_EDITS + " edits ended before their kill. See command.log.");
  }

  private boolean interrupt(Edits edits, Edit edit, TestBroker active, SplittableRandom random)
      throws Exception {
    long batches = loggedBatches(active);
    long scratch = Edits.counts(active).get(Edits.SCRATCH);
    long end = System.nanoTime() + Run.LIMIT.toNanos();
    try (ChildProcess command = edits.launch(edit, active)) {
      // A purge is logged only at its end.
      while (command.isAlive()
          && (edit == Edit.PURGE
              ? Edits.counts(active).get(Edits.SCRATCH) == scratch
              : loggedBatches(active) == batches)) {
        Finding.STALLED.unless(System.nanoTime() < end, edit + " does not begin. See command.log.");
        Thread.sleep(5);
      }
      Thread.sleep(random.nextInt(80));
      if (!command.isAlive()) {
        Edits.requireStatus(command, 0, 1);
        return false;
      }
      if (this == KILL_BROKER) {
        active.kill();
        active.launch();
        Edits.requireStatus(command, 0, 1); // 3 would say that nothing was changed
        return true;
      }
      command.kill();
      batches = loggedBatches(active);
    }
    Thread.sleep(1_000);
    Finding.FAILED.unless(
        loggedBatches(active) <= batches + 1,
        "The broker went on after the command had ended. See " + active.log());
    return true;
  }

  private static long loggedBatches(TestBroker broker) throws IOException {
    try (Stream<String> lines = Files.lines(broker.log())) {
      return lines.filter(line -> line.contains("Edit by an operator")).count();
    }
  }
}
