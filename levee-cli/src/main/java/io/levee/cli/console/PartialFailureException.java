package io.levee.cli.console;

import jakarta.jms.JMSException;
import java.io.EOFException;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.ConnectionFailedException;
import org.apache.activemq.transport.TransportDisposedIOException;

/** A command failed after it had started its work. The message says how much was done. */
public final class PartialFailureException extends Exception {

  private static final long serialVersionUID = 1L;

  private static final List<Class<?>> LOSSES =
      List.of(
          ConnectionFailedException.class,
          TransportDisposedIOException.class,
          SocketException.class,
          EOFException.class);

  private PartialFailureException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Describes a failed request to the broker at {@code url}.
   *
   * @param done what the broker has confirmed, in words
   */
  public static PartialFailureException of(JMSException failure, String url, String done) {
    String what =
        isLoss(failure) ? "Lost the connection to " + url : "The broker rejected a request";
    return new PartialFailureException(
        what + " after " + done + ": " + ErrorLine.of(failure), failure);
  }

  /**
   * Describes a failed change to a store.
   *
   * @param done what was committed before the failure, in words
   */
  public static PartialFailureException of(Throwable failure, String done) {
    return new PartialFailureException(
        done + " before this error: " + ErrorLine.of(failure), failure);
  }

  /** Whether the connection was lost, as opposed to the broker rejecting the request. */
  private static boolean isLoss(JMSException failure) {
    return Stream.<Throwable>iterate(failure, each -> each != null, Throwable::getCause)
        .anyMatch(each -> LOSSES.stream().anyMatch(loss -> loss.isInstance(each)));
  }
}
