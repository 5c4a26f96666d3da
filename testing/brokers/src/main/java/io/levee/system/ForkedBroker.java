package io.levee.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.BrokerSupervisor;
import io.levee.testkit.ForkedJvm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.System.Logger.Level;
import java.util.Base64;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.activemq.broker.BrokerService;

/** The process of a forked {@link TestBroker}. It ends with its broker, or with its parent. */
final class ForkedBroker {

  // Requests on the standard input. The reply to each but a stop repeats it.
  static final String STOP = "stop";
  static final String STARTED = "test broker started";
  static final String ACTIVE = "test broker active: ";

  /** Writes to the standard error, which the parent reports. */
  private static final System.Logger log = System.getLogger(ForkedBroker.class.getName());

  /** Held during a requested stop, so that its failure decides the exit status. */
  private static final Object STOPPING = new Object();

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
    int status = 0;
    try (ObjectInputStream in =
        new ObjectInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(args[0])))) {
      run((BrokerSpec) in.readObject());
    } catch (Exception | LinkageError e) {
      log.log(Level.ERROR, "The broker has failed", e);
      status = 1;
    }
    synchronized (STOPPING) {
      System.exit(status);
    }
  }

  private static void run(BrokerSpec spec) throws Exception {
    CompletableFuture<Void> started = new CompletableFuture<>();
    if (spec.supervised) {
      BrokerSupervisor supervisor = BrokerSupervisor.start(spec::newBroker);
      serve(supervisor, started, () -> TestBroker.leads(supervisor));
      started.complete(null);
      supervisor.awaitTermination();
    } else {
      BrokerService broker = spec.newBroker();
      serve(broker::stop, started, started::isDone);
      broker.start();
      started.complete(null);
      broker.waitUntilStopped();
    }
  }

  private static void serve(
      AutoCloseable broker, CompletableFuture<Void> started, BooleanSupplier active) {
    Runnable requests =
        () -> {
          Scanner in = new Scanner(System.in, UTF_8);
          while (in.hasNextLine()) {
            switch (in.nextLine()) {
              case STOP -> stop(broker);
              case STARTED -> {
                var unused = started.thenRun(() -> System.out.println(STARTED));
              }
              default -> System.out.println(ACTIVE + active.getAsBoolean());
            }
          }
          Runtime.getRuntime().halt(1);
        };
    Thread thread = new Thread(requests, "test-broker-requests");
    thread.setDaemon(true);
    thread.start();
  }

  private static void stop(AutoCloseable broker) {
    synchronized (STOPPING) {
      try {
        broker.close();
      } catch (Exception e) {
        log.log(Level.ERROR, "The broker's stop has failed", e);
        System.exit(1);
      }
      System.exit(0);
    }
  }
}
