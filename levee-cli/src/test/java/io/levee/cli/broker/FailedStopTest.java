package io.levee.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.Main;
import io.levee.cli.console.Exit;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerRegistry;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The exit status of {@code levee broker} when its store fails after SIGTERM. */
@Tag("slow")
final class FailedStopTest {

  @ParameterizedTest
  @ValueSource(strings = {"close", "write"})
  void aFailureWhileStoppingIsNotACleanStop(String failing, @TempDir Path directory)
      throws IOException {
    try (ForkedJvm broker = ForkedJvm.start(Failing.class, directory.toString(), failing)) {
      broker.awaitLine("levee broker ready on ");
      broker.sendLine("");
      broker.awaitLine("armed");
      ProcessHandle.of(broker.pid()).orElseThrow().destroy();

      assertThat(broker.readAll()).contains("levee broker: the disk is gone");
      assertThat(broker.exitCode()).isEqualTo(Exit.FAILED);
    }
  }

  /** Runs the command. After a line of input, the broker's stop meets a store failure. */
  public static final class Failing {
    private Failing() {}

    public static void main(String[] args) throws IOException {
      new Thread(() -> Main.main(new String[] {"broker", "--directory", args[0], "--port", "0"}))
          .start();
      if (System.in.read() < 0) {
        return;
      }
      BrokerService broker = BrokerRegistry.getInstance().lookup("levee");
      StoreException failure = new StoreException(Code.STORE_FAILED, "the disk is gone");
      broker.addShutdownHook(() -> {
        if (args[1].equals("close")) {
          throw failure;
        }
        // A failed write is only reported to the handler, which ignores it by now.
        broker.handleIOException(new IOException("The store has failed", failure));
      });
      System.out.println("armed");
    }
  }
}
