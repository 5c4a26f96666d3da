package io.levee.spring.store;

import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.springframework.beans.factory.BeanFactory;

/** Surrounds each enqueue and each call of a listener. */
record JobObservations(BeanFactory beans) {

  /** Calls {@code enqueue} with the headers to store. */
  boolean enqueue(
      String queue, Map<String, String> headers, Predicate<Map<String, String>> enqueue) {
    return enqueue.test(headers);
  }

  void run(JobContext job, Callable<?> listener) throws Exception {
    listener.call();
  }
}
