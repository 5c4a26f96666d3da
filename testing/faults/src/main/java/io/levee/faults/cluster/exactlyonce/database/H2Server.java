package io.levee.faults.cluster.exactlyonce.database;

import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.h2.engine.SysProperties;
import org.h2.tools.Server;

/** H2's TCP server in this process, so that it outlives the workers. */
final class H2Server implements DatabaseServer {

  private static final String LOOPBACK = "127.0.0.1";

  private final Server server;

  H2Server(Path directory) throws IOException, SQLException {
    System.setProperty("h2.bindAddress", LOOPBACK);
    if (!LOOPBACK.equals(SysProperties.BIND_ADDRESS)) {
      throw new IOException(
          "H2 would listen on all addresses. Start the JVM with -Dh2.bindAddress=" + LOOPBACK);
    }
    String port = Integer.toString(Ports.free());
    server =
        Server.createTcpServer("-tcpPort", port, "-baseDir", directory.toString(), "-ifNotExists")
            .start();
  }

  @Override
  public String url() {
    return "jdbc:h2:tcp://%s:%d/shop;USER=sa".formatted(LOOPBACK, server.getPort());
  }

  @Override
  public String inDoubtQuery() {
    return "SELECT transaction_name FROM information_schema.in_doubt";
  }

  @Override
  public void close() {
    server.stop();
  }
}
