package io.levee.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.BrokerSupervisor;
import io.levee.testkit.ForkedJvm;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.broker.BrokerService;

/** The process of a forked {@link TestBroker}. It ends with its broker, or with its parent. */
final class ForkedBroker {

  static final String STARTED = "test broker started";
  static final String STOP = "stop";
  static final String ACTIVE = "test broker active: ";

  private ForkedBroker() {}

  static ForkedJvm launch(BrokerSpec spec, List<String> jvmOptions) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(spec);
    } catch (NotSerializableException e) {
      throw new IllegalStateException(
          "A setup of a forked broker captures an instance of %s. Create that inside the setup."
              .formatted(e.getMessage()),
          e);
    }
    String argument = Base64.getEncoder().encodeToString(bytes.toByteArray());
    return ForkedJvm.start(jvmOptions, ForkedBroker.class, argument);
  }

  public static void main(String[] args) {
    try (ObjectInputStream in =
        new ObjectInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(args[0])))) {
      run((BrokerSpec) in.readObject());
    } catch (Exception | LinkageError e) {
      e.printStackTrace(); // the parent reports this output
      System.exit(1);
    }
    System.exit(0);
  }

  private static void run(BrokerSpec spec) throws Exception {
    if (spec.supervised) {
      BrokerSupervisor supervisor = BrokerSupervisor.start(spec::newBroker);
      serve(supervisor, () -> TestBroker.leads(supervisor));
      System.out.println(STARTED);
      supervisor.awaitTermination();
    } else {
      BrokerService broker = spec.newBroker();
      CompletableFuture<Void> started = new CompletableFuture<>();
      serve(broker::stop, started::isDone);
      broker.start();
      started.complete(null);
      System.out.println(STARTED);
      broker.waitUntilStopped();
    }
  }

  private static void serve(AutoCloseable broker, Callable<Boolean> active) {
    Runnable requests =
        () -> {
          try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
              if (line.equals(STOP)) {
                broker.close();
                return;
              }
              System.out.println(ACTIVE + active.call());
            }
          } catch (Exception e) {
            e.printStackTrace();
          }
          Runtime.getRuntime().halt(1);
        };
    Thread thread = new Thread(requests, "test-broker-requests");
    thread.setDaemon(true);
    thread.start();
  }
}
