package io.levee.faults.xa;

import java.util.SplittableRandom;

/**
 * What one transaction does with its order, and how it means to end.
 *
 * @param order the number of the order
 * @param ending how it is to end
 * @param bytes the size of the booking's body
 */
record Deal(long order, Ending ending, int bytes) {

  enum Ending {
    COMMIT,
    /** The application changes its mind before anything is prepared. */
    ROLLBACK,
    /** A third resource votes no when the others have prepared. */
    REFUSED
  }

  /** Beside the header, in a chunk, in two chunks, and streamed. */
  private static final int[] SIZES = {16, 16, 16, 16, 5_000, 5_000, 5_000, 300_000, 1_200_000};

  /** The deal for an order that is taken for the {@code attempt}th time. */
  static Deal of(long seed, long order, int attempt) {
    SplittableRandom random = new SplittableRandom(seed * 31 + order * 1_009 + attempt);
    return new Deal(order, ending(order + attempt), SIZES[random.nextInt(SIZES.length)]);
  }

  /** In turn, so that few orders are enough for every ending, and each is committed at last. */
  private static Ending ending(long turn) {
    return switch ((int) (turn % 5)) {
      case 3 -> Ending.ROLLBACK;
      case 4 -> Ending.REFUSED;
      default -> Ending.COMMIT;
    };
  }
}
