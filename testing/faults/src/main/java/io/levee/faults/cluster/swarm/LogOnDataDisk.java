package io.levee.faults.cluster.swarm;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.broker.BrokerService;

/**
 * Copies a broker's log to a file on its data disk, while the campaign provides that file. A hung
 * disk then blocks each thread that logs, as it does with a file appender.
 */
final class LogOnDataDisk {

  private static final AtomicBoolean INSTALLED = new AtomicBoolean();

  private LogOnDataDisk() {}

  static Path file(Path adapterDirectory) {
    return adapterDirectory.resolveSibling("broker.log");
  }

  static void install(BrokerService broker) throws IOException {
    if (!INSTALLED.getAndSet(true)) {
      Path file = file(broker.getPersistenceAdapter().getDirectory().toPath());
      System.setErr(new PrintStream(new Tee(System.err, file), true, StandardCharsets.UTF_8));
    }
  }

  private static final class Tee extends OutputStream {
    private final PrintStream original;
    private final Path file;

    Tee(PrintStream original, Path file) {
      this.original = original;
      this.file = file;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      original.write(bytes, offset, length);
      if (Files.exists(file)) {
        Files.write(
            file, Arrays.copyOfRange(bytes, offset, offset + length), StandardOpenOption.APPEND);
      }
    }
  }
}
