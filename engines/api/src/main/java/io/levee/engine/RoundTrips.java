package io.levee.engine;

/**
 * The {@linkplain Engine#service service} of an engine in which every write waits for other
 * machines, also a buffered one.
 *
 * @param maxInFlight how many batches the caller of its {@link WritePipeline} may leave unconfirmed
 */
public record RoundTrips(int maxInFlight) {

  /** Requires that at least one batch may be in flight. */
  public RoundTrips {
    if (maxInFlight < 1) {
      throw new IllegalArgumentException("maxInFlight must be at least 1, but is " + maxInFlight);
    }
  }
}
