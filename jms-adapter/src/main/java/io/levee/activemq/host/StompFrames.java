package io.levee.activemq.host;

import java.lang.reflect.Method;
import java.util.Map;
import org.apache.activemq.transport.TransportFilter;

/** Reads STOMP frames through their public methods. The STOMP module is optional. */
public final class StompFrames {

  private final Method headers;

  /** Reads the frames that {@code connector} receives. */
  public StompFrames(TransportFilter connector) throws ReflectiveOperationException {
    Class<?> type = connector.getClass();
    headers =
        Class.forName(type.getPackageName() + ".StompFrame", false, type.getClassLoader())
            .getMethod("getHeaders");
  }

  /** Returns the name of the frame's transaction, or null. */
  public Object transactionOf(Object frame) {
    try {
      return ((Map<?, ?>) headers.invoke(frame)).get("transaction");
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot read the headers of a STOMP frame", e);
    }
  }
}
