package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.cluster.Peer;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
class DelayedNetworkTest {

  private static final Duration DELAY = Duration.ofMillis(20);

  @Test
  void bytesArriveInOrderAndNotBeforeTheDelayOfEachDirection() throws IOException {
    byte[] sent = new byte[1 << 20];
    new Random(1).nextBytes(sent);
    Peer peer = new Peer("a", "127.0.0.1", Ports.free());
    try (DelayedNetwork network = new DelayedNetwork(DELAY);
        ServerSocket node =
            new ServerSocket(peer.port(), 0, InetAddress.getByName(DelayedNetwork.NODE_HOST))) {
      network.relay(List.of(peer));
      try (Socket caller = new Socket(peer.host(), peer.port())) {
        long begin = System.nanoTime();
        caller.getOutputStream().write(sent);
        try (Socket accepted = node.accept()) {
          accepted.getOutputStream().write(accepted.getInputStream().readNBytes(sent.length));
        }

        assertThat(caller.getInputStream().readAllBytes()).isEqualTo(sent);
        assertThat(Duration.ofNanos(System.nanoTime() - begin))
            .isGreaterThanOrEqualTo(DELAY.multipliedBy(2));
      }
    }
  }
}
