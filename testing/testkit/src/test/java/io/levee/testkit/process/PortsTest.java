package io.levee.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
final class PortsTest {

  private static final int FIRST_EPHEMERAL = 32_768;

  @Test
  void concurrentCallersGetDistinctFreePortsBelowTheEphemeralRange() throws IOException {
    List<Integer> ports =
        IntStream.range(0, 3 * Ports.BLOCK_SIZE).parallel().mapToObj(i -> Ports.free()).toList();

    assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port < FIRST_EPHEMERAL);
    for (int port : ports) {
      bind(port).close();
    }
  }

  @Test
  void theBlockOfEachPortStaysReserved() {
    List<Integer> ports = Ports.free(Ports.BLOCK_SIZE + 1);
    System.gc(); // closes sockets that are no longer referenced

    assertThat(ports).hasSize(Ports.BLOCK_SIZE + 1);
    for (int port : ports) {
      assertThatThrownBy(() -> bind(port - port % Ports.BLOCK_SIZE).close())
          .isInstanceOf(BindException.class);
    }
  }

  @Test
  void aPortInUseIsSkipped() throws IOException {
    int next = Ports.free() + 1;
    while (next % Ports.BLOCK_SIZE == 0) {
      next = Ports.free() + 1;
    }

    try (ServerSocket used = bind(next)) {
      assertThat(Ports.free()).isNotEqualTo(used.getLocalPort());
    }
  }

  private static ServerSocket bind(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
