package io.levee.activemq.scheduler;

import io.levee.activemq.schema.JobKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The due jobs of full destinations, in one line per destination. A line is tried from its head, so
 * the jobs keep their order. Used by the firing thread only.
 */
final class WaitingJobs {

  /**
   * The first jobs of a line.
   *
   * @param admitted whether the destination has reported room for the first
   */
  record Turn(List<JobKey> keys, boolean admitted) {}

  private static final Comparator<JobKey> DUE_ORDER =
      Comparator.comparingLong(JobKey::dueAtMillis).thenComparingLong(JobKey::number);
  private static final CompletableFuture<Boolean> TRY_NOW =
      CompletableFuture.completedFuture(false);

  private static final class Line {
    final NavigableSet<JobKey> jobs = new TreeSet<>(DUE_ORDER);
    CompletableFuture<Boolean> admitted = TRY_NOW;
  }

  private final Map<String, Line> lines = new HashMap<>();
  private final Map<JobKey, String> destinations = new HashMap<>();

  boolean contains(JobKey job) {
    return destinations.containsKey(job);
  }

  /** Returns the job that waits for {@code destination} just before {@code job}. */
  Optional<JobKey> before(String destination, JobKey job) {
    return Optional.ofNullable(lines.get(destination)).map(line -> line.jobs.lower(job));
  }

  void add(String destination, JobKey job) {
    lines.computeIfAbsent(destination, _ -> new Line()).jobs.add(job);
    destinations.put(job, destination);
  }

  /** Undoes an {@link #add} that ran out of heap. */
  void removeHalfAdded() {
    lines.values().forEach(line -> line.jobs.retainAll(destinations.keySet()));
    lines.values().removeIf(line -> line.jobs.isEmpty());
  }

  /** Holds the line of {@code destination} until {@code admitted} completes. */
  void pause(String destination, CompletableFuture<Boolean> admitted) {
    lines.get(destination).admitted = admitted;
  }

  /** Does nothing for a job that does not wait. */
  void remove(JobKey job) {
    String destination = destinations.remove(job);
    if (destination != null) {
      Line line = lines.get(destination);
      line.jobs.remove(job);
      line.admitted = TRY_NOW;
      if (line.jobs.isEmpty()) {
        lines.remove(destination);
      }
    }
  }

  /** The first jobs of each line that is not held. */
  List<Turn> turns(int jobs) {
    return lines.values().stream()
        .filter(line -> line.admitted.isDone())
        .map(line -> new Turn(line.jobs.stream().limit(jobs).toList(), line.admitted.join()))
        .toList();
  }

  long firstDueAtMillis() {
    return lines.values().stream()
        .mapToLong(line -> line.jobs.first().dueAtMillis())
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
