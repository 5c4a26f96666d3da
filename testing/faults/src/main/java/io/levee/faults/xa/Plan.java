package io.levee.faults.xa;

import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * Everything about a round, drawn from its seed: seeds that follow one another go through all
 * points in turn.
 *
 * @param rig the rig
 * @param seed the seed
 * @param directory where the round keeps everything
 */
record Plan(Rig rig, long seed, Path directory) {

  static final int ORDERS = 40;

  private static final int MOST_THREADS = 4;

  /** As the processes of the round are told. */
  String[] toArguments() {
    return new String[] {rig.name(), Long.toString(seed), directory.toString()};
  }

  static Plan parse(String[] arguments) {
    return new Plan(Rig.valueOf(arguments[0]), Long.parseLong(arguments[1]), Path.of(arguments[2]));
  }

  CrashPoint point() {
    CrashPoint[] all = CrashPoint.values();
    return all[(int) Math.floorMod(seed, (long) all.length)];
  }

  /** Every second round has one thread. */
  int threads() {
    SplittableRandom random = random("threads");
    return random.nextBoolean() ? 1 : random.nextInt(2, MOST_THREADS + 1);
  }

  /** At which passage of its point the process is halted. */
  int passage() {
    return random("passage").nextInt(1, 6);
  }

  /** How long the process works before it is killed from outside. */
  int killAfterMillis() {
    return random("kill").nextInt(600);
  }

  private SplittableRandom random(String what) {
    return new SplittableRandom(seed * 31 + what.hashCode());
  }

  Path log() {
    return directory.resolve("narayana");
  }

  Path ledger() {
    return directory.resolve("told");
  }

  @Override
  public String toString() {
    return "%s, threads %d, occurrence %d".formatted(point(), threads(), passage());
  }
}
