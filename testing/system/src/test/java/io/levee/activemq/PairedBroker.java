package io.levee.activemq;

import io.levee.testkit.ForkedJvm;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.broker.BrokerService;

/**
 * One of two brokers on a directory, in a process of its own that ends when its broker stops. What
 * it logs can be read as an operator would read it.
 */
public final class PairedBroker implements AutoCloseable {

  private static final String STARTED = "is the master";

  private final ForkedJvm process;
  private final int port;

  private PairedBroker(ForkedJvm process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts a process whose broker wants to be the master. */
  static PairedBroker start(Path directory) throws IOException {
    int port = Ports.free();
    List<String> logged = List.of("-Dlog4j2.configurationFile=classpath:log4j2-console.properties");
    return new PairedBroker(
        ForkedJvm.start(logged, PairedBroker.class, directory.toString(), Integer.toString(port)),
        port);
  }

  /** Where it takes connections while it is the master. */
  String address() {
    return "tcp://127.0.0.1:" + port + "?wireFormat.maxInactivityDuration=0";
  }

  void awaitMaster() throws IOException {
    process.awaitLine(STARTED);
  }

  /** Reads its log up to the line that has {@code words} in it. */
  void awaitLog(String words) throws IOException {
    process.awaitLineWith(words);
  }

  void kill() {
    process.kill();
  }

  /** Stops it in the middle of whatever it does, as a virtual machine that is moved. */
  void pause() throws Exception {
    signal("STOP");
  }

  void resume() throws Exception {
    signal("CONT");
  }

  private void signal(String name) throws Exception {
    Launcher.of("kill", "-" + name, Long.toString(process.pid())).run();
  }

  /** Has the broker stop in order, and waits for the end of its process. */
  void stop() throws IOException {
    process.sendLine("stop");
    awaitEnd();
  }

  void awaitEnd() {
    process.exitCode();
  }

  @Override
  public void close() {
    process.close();
  }

  /** The broker's side. */
  public static void main(String[] args) throws Exception {
    File directory = new File(args[0]);
    BrokerService broker = new BrokerService();
    broker.setUseJmx(false);
    broker.setBrokerName("pair");
    broker.setDataDirectoryFile(new File(directory, "data-" + args[1]));
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(new File(directory, "levee"));
    broker.setPersistenceAdapter(adapter);
    broker.addConnector("tcp://127.0.0.1:" + args[1]);
    Thread orders = new Thread(() -> stopWhenTold(broker));
    orders.setDaemon(true);
    orders.start();
    broker.start();
    broker.waitUntilStarted();
    System.out.println(STARTED);
    broker.waitUntilStopped();
    System.exit(0);
  }

  private static void stopWhenTold(BrokerService broker) {
    try {
      if (System.in.read() >= 0) {
        broker.stop();
      }
    } catch (Exception e) {
      throw new IllegalStateException("the broker does not stop", e);
    }
  }
}
