package io.levee.perf.contest;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.perf.peer.BrokerStatus;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;

/** The protocol between the driver and a worker: one line per request and per answer. */
final class Order {

  /** The prefix of an answer. The JVM itself sometimes prints to the same stream. */
  static final String ANSWER = "answer ";

  private Order() {}

  /** The kinds of request. */
  enum Kind {
    /** Replaces the closed work with that of the request. */
    OPEN,
    PREPARE,
    /** Instead of PREPARE: starts a stock broker for clients in another process. */
    SERVE,
    /** Reads the counters of the stock broker. */
    STATUS,
    JIT_TIME,
    /** Repeats unmeasured rounds for its seconds, and up to its cap if it has one. */
    WARM_UP,
    TURN,
    /** Is answered after its seconds, while the work continues. */
    WORK_ON,
    CLOSE
  }

  /** {@code seconds} is the duration of the work; 0 for a request without work. */
  record Request(Kind kind, double seconds, Double capSeconds, Task task) {

    Request(Kind kind, double seconds) {
      this(kind, seconds, null, null);
    }
  }

  /** A kind of work in a setting, and the directory of its store. */
  record Task(String work, String directory, Setting setting) {}

  /** At most one component is set: the result of the request, or the failure. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Answer(
      Turn turn,
      String address,
      JitTime jitTime,
      BrokerStatus status,
      WarmUp warmUp,
      String failure) {

    static final Answer DONE = new Answer(null, null, null, null, null, null);
  }
}
