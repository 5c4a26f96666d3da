package io.levee.activemq.access;

/** The rest of a request's way through the broker, for a rule that acts before and after it. */
public interface Request {
  void run() throws Exception;

  /** Runs with {@code key} bound to {@code value}. */
  default <T> void runWith(ScopedValue<T> key, T value) throws Exception {
    ScopedValue.where(key, value)
        .call(() -> {
          run();
          return null;
        });
  }
}
