package io.levee.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.BrokerSupervisor;
import java.io.EOFException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.TransportConnector;

/**
 * The process of a forked {@link TestBroker}. It ends with its broker, or with its parent. The
 * upgrade tests run it on the jars of Levee 1.2.0, without the test kit.
 */
final class ForkedBroker {

  // Requests on the standard input.
  static final String STOP = "stop";
  static final String DROP_CONNECTIONS = "drop-connections";

  // Reports on the standard output.
  static final String STARTED = "broker-state: started";
  static final String ACTIVE = "broker-state: active";
  static final String INACTIVE = "broker-state: inactive";
  static final String DROPPED = "connections dropped: ";

  /** Writes to the standard error, which the parent reports or logs. */
  private static final System.Logger log = System.getLogger(ForkedBroker.class.getName());

  private interface Task {
    void run() throws Exception;
  }

  private final BrokerSpec spec;
  private final CompletableFuture<AutoCloseable> stoppable = new CompletableFuture<>();
  private volatile BrokerService latest;

  private ForkedBroker(BrokerSpec spec) {
    this.spec = spec;
  }

  public static void main(String[] args) {
    haltOnFailure(() -> new ForkedBroker(BrokerSpec.decode(args[0])).run());
  }

  private void run() throws Exception {
    inBackground("test-broker-requests", this::serve);
    if (spec.supervised) {
      BrokerSupervisor supervisor = BrokerSupervisor.start(this::newBroker);
      stoppable.complete(supervisor);
      Runtime.getRuntime().addShutdownHook(new Thread(supervisor::close));
      System.out.println(STARTED);
      inBackground("test-broker-states", () -> reportStates(supervisor));
      supervisor.awaitTermination();
    } else {
      BrokerService broker = newBroker();
      stoppable.complete(broker::stop);
      broker.start(); // a standby waits here
      System.out.println(ACTIVE);
      System.out.println(STARTED);
      broker.waitUntilStopped();
      System.out.println(INACTIVE);
    }
    exitAfter(() -> {});
  }

  private BrokerService newBroker() throws Exception {
    latest = spec.newBroker();
    return latest;
  }

  private static void reportStates(BrokerSupervisor supervisor) throws InterruptedException {
    while (true) {
      Optional<BrokerService> active = supervisor.awaitActive(Duration.ofMinutes(1));
      if (active.isPresent()) {
        System.out.println(ACTIVE);
        active.get().waitUntilStopped();
        System.out.println(INACTIVE);
      }
    }
  }

  private void serve() throws IOException {
    Scanner in = new Scanner(System.in, UTF_8);
    while (in.hasNextLine()) {
      String request = in.nextLine();
      switch (request) {
        case STOP -> exitAfter(stoppable.join()::close);
        case DROP_CONNECTIONS -> System.out.println(DROPPED + resetConnections());
        default -> throw new IOException("Unknown request: " + request);
      }
    }
    throw new EOFException("The parent process has ended");
  }

  /** Synchronized, so that the failure of a requested stop decides the exit status. */
  private synchronized void exitAfter(Task stop) {
    haltOnFailure(stop);
    System.exit(0);
  }

  /** Resets the sockets below ActiveMQ's transport, so that both ends see a network fault. */
  private int resetConnections() throws IOException {
    // Listed first, so that a client that reconnects at once is not reset twice.
    List<Socket> sockets = new ArrayList<>();
    for (TransportConnector connector : latest.getTransportConnectors()) {
      for (TransportConnection connection : connector.getConnections()) {
        sockets.add(connection.getTransport().narrow(Socket.class));
      }
    }
    for (Socket socket : sockets) {
      try {
        socket.setSoLinger(true, 0);
        socket.close();
      } catch (SocketException e) {
        if (!socket.isClosed()) {
          throw e;
        }
      }
    }
    return sockets.size();
  }

  private static void inBackground(String name, Task task) {
    Thread thread = new Thread(() -> haltOnFailure(task), name);
    thread.setDaemon(true);
    thread.start();
  }

  private static void haltOnFailure(Task task) {
    try {
      task.run();
    } catch (Exception | Error e) {
      log.log(Level.ERROR, "The broker has failed in " + Thread.currentThread().getName(), e);
      Runtime.getRuntime().halt(1);
    }
  }
}
