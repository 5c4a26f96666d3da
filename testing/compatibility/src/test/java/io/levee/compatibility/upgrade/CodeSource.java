package io.levee.compatibility.upgrade;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker.Setup;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerService;

/** Shows which jar a broker runs. Two releases can report the same version and format. */
final class CodeSource {

  static final String FILE = "code-source.txt";

  private CodeSource() {}

  /** A relative {@code file} is in the broker's working directory. */
  static Setup<BrokerService> reportTo(String file) {
    return broker -> {
      URL source =
          LeveePersistenceAdapter.class.getProtectionDomain().getCodeSource().getLocation();
      Files.writeString(Path.of(file), source.toString());
    };
  }

  /** Returns the jar or directory from which the broker last loaded the adapter. */
  static Path read(Path file) throws IOException {
    return Path.of(URI.create(Files.readString(file))).toRealPath();
  }
}
