package io.levee.faults.cluster;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports below Linux's ephemeral range. An ephemeral port could be given to an outgoing
 * connection while its broker is down.
 */
public final class Ports {

  private static final int FIRST = 10_000;
  private static final int COUNT = 22_000;
  private static final int ATTEMPTS = 100;

  private static int next = ThreadLocalRandom.current().nextInt(COUNT);

  private Ports() {}

  /** Returns a port that is free on loopback. */
  public static synchronized int free() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = FIRST + next++ % COUNT;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
