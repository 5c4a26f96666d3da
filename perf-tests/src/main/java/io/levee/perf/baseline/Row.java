package io.levee.perf.baseline;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * One row of the table.
 *
 * @param name the name for {@code --only}
 * @param description what is measured
 * @param reference the values to compare with, usually the baseline's
 * @param current the values to judge
 * @param required the limit that decides the exit status
 * @param goal a limit that is only reported
 */
record Row(
    String name,
    String description,
    Optional<Series> reference,
    Series current,
    Optional<Limit> required,
    Optional<Limit> goal) {

  Stream<Workload> workloads() {
    return Stream.concat(reference.stream(), Stream.of(current)).map(Series::workload);
  }
}
