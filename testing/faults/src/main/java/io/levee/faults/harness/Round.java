package io.levee.faults.harness;

import java.util.List;
import java.util.SplittableRandom;

/**
 * One round of a series.
 *
 * @param number from 0, over all series
 * @param faults all faults of the round, in order
 * @param random depends only on the seed and the number
 */
public record Round<T>(
    Run run, T topology, int number, List<? extends Fault<?>> faults, SplittableRandom random) {}
