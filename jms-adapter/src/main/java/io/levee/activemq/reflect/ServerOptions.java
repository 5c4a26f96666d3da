package io.levee.activemq.reflect;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.transport.TransportServerSupport;

/**
 * The {@code transport.} options of a bound connector. They have no getter, and cannot be read from
 * the URI again, because binding a TLS port changes them.
 */
public final class ServerOptions {

  private static final MemberLookup LOOKUP = new MemberLookup();
  private static final VarHandle OPTIONS =
      LOOKUP.field(TransportServerSupport.class, "transportOptions", Map.class);

  private ServerOptions() {}

  /** Sets an option for later connections, unless the server has it. */
  public static void setDefault(TransportServerSupport server, String name, Object value)
      throws IOException {
    LOOKUP.requireAll();
    Map<String, Object> options = new HashMap<>(Map.of(name, value));
    if (OPTIONS.get(server) instanceof Map<?, ?> present) {
      present.forEach((key, set) -> options.put((String) key, set));
    }
    server.setTransportOption(options);
  }
}
