package io.levee.faults.cluster.swarm;

import io.levee.system.TestBroker;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;

/** The disk faults that hit a running node. Each has ended, or left its damage, on return. */
record RunningFaults(Rig rig, TestBroker victim, SplittableRandom random) {

  private static final Duration RESUME_LIMIT = Duration.ofSeconds(30);

  void inject(DiskFault fault, TestBroker leader) throws IOException, InterruptedException {
    switch (fault) {
      case STORE_RUNNING -> damageStore();
      case FULL -> fillDuringElection(leader);
      case HUNG -> hang();
      case HUNG_WITH_LOG -> hangWithLog();
      default -> throw new IllegalArgumentException(fault + " needs a stopped node");
    }
  }

  /** The pause keeps the chosen file from being deleted first. */
  private void damageStore() throws IOException, InterruptedException {
    victim.pause();
    String damage = new NodeDamage(victim.directory(), random).apply(DiskFault.STORE_RUNNING, true);
    victim.resume();
    rig.damaged(victim, damage);
  }

  /** The victim must store a new term: as a voter, or as the leader that wakes up deposed. */
  private void fillDuringElection(TestBroker leader) throws IOException, InterruptedException {
    leader.pause();
    Closeable full = rig.machines().disk(victim).fill();
    try (full) {
      rig.report(victim, "disk full");
      Thread.sleep(Rig.ELECTION_MILLIS);
      leader.resume();
      Thread.sleep(Rig.ELECTION_MILLIS);
    }
    victim.note("disk freed");
  }

  private void hang() throws IOException, InterruptedException {
    Closeable frozen = rig.machines().disk(victim).freeze();
    try (frozen) {
      long start = System.nanoTime();
      victim.note("disk hangs");
      rig.burst(RESUME_LIMIT);
      long resumedMillis = (System.nanoTime() - start) / 1_000_000;
      rig.idle();
      // The clients must also get through the time at which the node notices the stall.
      Thread.sleep(ClusterSwarm.STALL_TIMEOUT_MILLIS);
      rig.burst(RESUME_LIMIT);
      rig.idle();
      long millis = (System.nanoTime() - start) / 1_000_000;
      rig.report(
          victim,
          "disk hung for %d ms, clients resumed after %d ms".formatted(millis, resumedMillis));
    }
  }

  private void hangWithLog() throws IOException, InterruptedException {
    Path log = Files.createFile(LogOnDataDisk.file(victim.directory()));
    hang();
    Files.delete(log);
    rig.machines().disk(victim).sync();
  }
}
