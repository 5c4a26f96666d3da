package io.levee.spring.store;

import java.io.IOException;
import java.lang.reflect.Type;

/**
 * Converts between payloads and message bodies. By default a {@code byte[]} is stored as it is, a
 * {@code String} as UTF-8, and anything else as JSON by the application's Jackson mapper. JSON that
 * would not arrive as it was sent is refused. Declare a thread-safe bean of this type for another
 * format.
 */
public interface PayloadConverter {

  /** Returns the body for {@code payload}, on a queue that this application does not listen to. */
  byte[] write(Object payload) throws IOException;

  /**
   * Returns the body for {@code payload}, on a queue whose listener in this application takes a
   * parameter of type {@code declared}. An exception fails the enqueue.
   */
  default byte[] write(Object payload, Type declared) throws IOException {
    return write(payload);
  }

  /**
   * Returns the reader for a listener's parameter. It is called at the start, so an exception for
   * an unsupported type fails the start.
   */
  Reader readerFor(Type type);

  /** Reads payloads of one type. */
  @FunctionalInterface
  interface Reader {
    /**
     * Returns the payload. After any exception, or {@code null}, the job is dead-lettered at once.
     */
    Object read(byte[] body) throws IOException;
  }
}
