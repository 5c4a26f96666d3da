package io.levee.perf.contest;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;

/** What is said to a worker, and what it answers: one line each. */
final class Order {

  /** What a line begins with that is an answer: a JVM prints to the same place now and then. */
  static final String ANSWER = "answer ";

  private Order() {}

  /** What is asked. */
  enum Kind {
    /** Replaces the closed work with that of the request. */
    OPEN,
    PREPARE,
    /** Repeats unmeasured rounds for its seconds. */
    WARM_UP,
    TURN,
    /** Is answered after its seconds, while the work goes on. */
    WORK_ON,
    CLOSE
  }

  /** {@code seconds} is how long the work takes; 0 for what is none. */
  record Request(Kind kind, double seconds, Task task) {

    Request(Kind kind, double seconds) {
      this(kind, seconds, null);
    }
  }

  /** A kind of work in a setting, and the directory of its store. */
  record Task(String work, String directory, Setting setting) {}

  /** Either what came of it, or why nothing did; both are missing when there is nothing to tell. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Answer(Turn turn, String failure) {}
}
