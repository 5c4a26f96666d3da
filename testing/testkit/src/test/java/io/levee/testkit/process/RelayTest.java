package io.levee.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
final class RelayTest {

  private ServerSocket target;
  private Relay relay;
  private Socket client;
  private Socket server;

  @BeforeEach
  void start() throws IOException {
    target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    relay = new Relay(target.getLocalPort());
    connect();
  }

  @AfterEach
  void stop() throws IOException {
    relay.close();
    target.close();
  }

  private void connect() throws IOException {
    client = new Socket(InetAddress.getLoopbackAddress(), relay.port());
    server = target.accept();
    assertPasses(client, server);
    assertPasses(server, client);
  }

  private static void assertPasses(Socket from, Socket to) throws IOException {
    from.getOutputStream().write(1);
    assertThat(to.getInputStream().read()).isEqualTo(1);
  }

  private static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(200);
    assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void losesRepliesUntilItRecovers() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    relay.loseRepliesWhile(() -> asked.incrementAndGet() > 0);
    server.getOutputStream().write(2);
    await().until(() -> asked.get() > 0);
    assertPasses(client, server);

    relay.recover();

    assertThat(client.getInputStream().read()).isEqualTo(-1);
    connect();
  }

  @Test
  void losesTheRepliesOfOpenConnectionsOnly() throws IOException {
    relay.loseRepliesOnOpenConnections();
    server.getOutputStream().write(2);

    assertSilent(client);
    assertPasses(client, server);
    connect();
  }

  @Test
  void aHangingConnectionPassesNeitherDataNorItsClose() throws IOException {
    relay.hang();
    client.getOutputStream().write(2);
    client.close();

    assertSilent(server);
    connect();
  }
}
