package io.levee.narayana;

import io.levee.narayana.jdbc.Outage;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/**
 * Attributes an outage to the job that it has hit. On the job's thread that is direct, so the
 * handler may catch the error. From another thread, the error must reach the handler as a cause.
 */
final class JobOutages {

  private static final int MAX_DEPTH = 10;
  private static final ThreadLocal<JobBranch> JOB = new ThreadLocal<>();

  /** The values have no cause, which would keep their keys alive. */
  private static final Map<Throwable, Outage> ELSEWHERE =
      Collections.synchronizedMap(new WeakHashMap<>());

  private JobOutages() {}

  static void enter(JobBranch job) {
    JOB.set(job);
  }

  static void leave() {
    JOB.remove();
  }

  /** Returns this thread's job, also while its transaction is suspended. */
  static Optional<JobBranch> job() {
    return Optional.ofNullable(JOB.get());
  }

  static void report(Outage outage) {
    report(job(), outage);
  }

  static void report(Optional<JobBranch> job, Outage outage) {
    if (job.isPresent()) {
      job.get().note(outage);
    } else if (outage.cause() != null) {
      // A timeout at the limit is not certain here: the job may hold the missing connection.
      ELSEWHERE.put(outage.cause(), new Outage(outage.message(), null, outage.isLasting()));
    }
  }

  /** Returns the outages of other threads that have led to {@code failure}. */
  static Stream<Outage> causing(Throwable failure) {
    return related(failure, MAX_DEPTH).flatMap(JobOutages::lookUp);
  }

  /** An error is certain only once, because the application may cache it and throw it for ever. */
  private static Stream<Outage> lookUp(Throwable error) {
    Outage known = ELSEWHERE.get(error);
    if (known == null) {
      return Stream.empty();
    }
    ELSEWHERE.put(error, new Outage(known.message(), null, false));
    return Stream.of(new Outage(known.message(), error, known.certain()));
  }

  private static Stream<Throwable> related(Throwable error, int depth) {
    if (error == null || depth == 0) {
      return Stream.empty();
    }
    Stream<Throwable> direct =
        Stream.concat(Stream.ofNullable(error.getCause()), Arrays.stream(error.getSuppressed()));
    return Stream.concat(Stream.of(error), direct.flatMap(next -> related(next, depth - 1)));
  }
}
