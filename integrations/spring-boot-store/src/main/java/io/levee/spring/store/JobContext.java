package io.levee.spring.store;

import java.util.Map;

/**
 * Describes the running job to a {@link QueueListener} that declares it as its second parameter.
 *
 * @param queue the job's queue
 * @param attempt 1 plus the number of attempts that have failed
 * @param headers the {@linkplain JobOptions#headers headers} of the job, and its trace context
 */
public record JobContext(String queue, int attempt, Map<String, String> headers) {

  public JobContext {
    headers = Map.copyOf(headers);
  }
}
