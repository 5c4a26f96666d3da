package io.levee.faults.cluster.swarm;

import java.io.FilterOutputStream;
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
      OutputStream tee =
          new FilterOutputStream(System.err) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
              out.write(bytes, offset, length);
              if (Files.exists(file)) {
                byte[] part = Arrays.copyOfRange(bytes, offset, offset + length);
                Files.write(file, part, StandardOpenOption.APPEND);
              }
            }
          };
      System.setErr(new PrintStream(tee, true, StandardCharsets.UTF_8));
    }
  }
}
