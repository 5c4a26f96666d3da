package io.levee.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Reserves loopback ports for servers that bind later, or again after a restart.
 *
 * <p>The ports are below the ephemeral range, so no outgoing connection takes one. A JVM reserves a
 * block of them by keeping the block's first port bound, so concurrent test JVMs never share one.
 */
public final class Ports {

  private static final int FIRST = 20_000;
  static final int BLOCK_SIZE = 50;
  private static final int BLOCKS = 250;

  /** Open until the JVM exits. */
  private static final List<ServerSocket> reservations = new ArrayList<>();

  private static int next;

  private Ports() {}

  /** Returns a free port that no other call has returned, in this JVM or another running one. */
  public static synchronized int free() {
    try {
      while (true) {
        if (next % BLOCK_SIZE == 0) {
          next = reserveBlock() + 1;
        }
        int port = next++;
        Optional<ServerSocket> probe = bind(port);
        if (probe.isPresent()) {
          probe.get().close();
          return port;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns {@code count} ports, as {@link #free()} does. */
  public static List<Integer> free(int count) {
    return Stream.generate(Ports::free).limit(count).toList();
  }

  private static int reserveBlock() throws IOException {
    int offset = ThreadLocalRandom.current().nextInt(BLOCKS);
    for (int tried = 0; tried < BLOCKS; tried++) {
      int first = FIRST + (offset + tried) % BLOCKS * BLOCK_SIZE;
      Optional<ServerSocket> reservation = bind(first);
      if (reservation.isPresent()) {
        reservations.add(reservation.get());
        return first;
      }
    }
    throw new BindException(
        "The loopback ports %d to %d are all reserved, %d of them by this JVM. Run fewer tests at once."
            .formatted(FIRST, FIRST + BLOCKS * BLOCK_SIZE - 1, reservations.size() * BLOCK_SIZE));
  }

  private static Optional<ServerSocket> bind(int port) throws IOException {
    try {
      return Optional.of(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
    } catch (BindException inUse) {
      return Optional.empty();
    }
  }
}
