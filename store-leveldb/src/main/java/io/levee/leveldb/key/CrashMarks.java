package io.levee.leveldb.key;

/**
 * The values of {@code unfinished} in a {@link RedeliveryRecord} or an {@link InFlightRecord}, by
 * which {@code CrashIsolation} finds a job that kills the process.
 *
 * <ul>
 *   <li>1: the job was running at one crash. That says little, and running long jobs one at a time
 *       after each crash would be costly.
 *   <li>2, 4, 6 and so on: the job is a suspect.
 *   <li>3, 5, 7 and so on: the job is a suspect and was running alone.
 * </ul>
 */
public final class CrashMarks {

  public static final int SUSPECT = 2;
  public static final int HIGHEST_SUSPECT = 20;

  private CrashMarks() {}

  public static boolean isSuspect(int mark) {
    return mark >= SUSPECT;
  }

  public static boolean crashedAlone(int mark) {
    return mark > SUSPECT && mark % 2 == 1;
  }

  /** Returns the mark that remains once a failed attempt is counted. */
  public static int countedMark(int mark) {
    return crashedAlone(mark) ? mark - 1 : mark;
  }

  /** Returns the mark of a running job that was received with {@code mark}. */
  public static int runningMark(int mark, boolean alone) {
    return alone || !isSuspect(mark) ? mark + 1 : Math.min(mark + 2, HIGHEST_SUSPECT);
  }
}
