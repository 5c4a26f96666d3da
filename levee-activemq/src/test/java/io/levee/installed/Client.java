package io.levee.installed;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Objects;

/** A program that speaks to the broker in one of its protocols. Used by one thread. */
interface Client {

  /** How long a client waits for a message before it believes that there is none. */
  int PATIENCE_MILLIS = 1_000;

  /** Sends a durable message; returns when the broker has confirmed it. */
  void send(String text) throws Exception;

  /**
   * Takes the next message; returns when the broker knows that it was taken.
   *
   * @return its text, or null when none came within {@link #PATIENCE_MILLIS}
   */
  String take() throws Exception;

  /** Takes a message that must come, however busy the machine is. */
  default String awaitMessage() {
    return await()
        .atMost(Duration.ofMinutes(4))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(this::take, Objects::nonNull);
  }

  void close() throws Exception;
}
