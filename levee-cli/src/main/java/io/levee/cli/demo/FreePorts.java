package io.levee.cli.demo;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free loopback ports below the ephemeral range. A standby or a killed node leaves its port
 * unbound, and an outgoing connection could take an ephemeral one meanwhile.
 */
final class FreePorts {

  private static final int FIRST = 10_000;
  private static final int RANGE = 10_000;

  private FreePorts() {}

  static List<Integer> find(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    int offset = ThreadLocalRandom.current().nextInt(RANGE);
    for (int tried = 0; tried < RANGE; tried++) {
      int port = FIRST + (offset + tried) % RANGE;
      if (isFree(port)) {
        ports.add(port);
      }
      if (ports.size() == count) {
        return ports;
      }
    }
    throw new IOException(
        "Cannot find %d free ports between %d and %d on %s."
            .formatted(count, FIRST, FIRST + RANGE - 1, BrokerProcess.HOST));
  }

  private static boolean isFree(int port) throws IOException {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (BindException inUse) {
      return false;
    }
  }
}
