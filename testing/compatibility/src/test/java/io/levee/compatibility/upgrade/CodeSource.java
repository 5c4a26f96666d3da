package io.levee.compatibility.upgrade;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker.Setup;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerService;

/** Shows which jar a broker runs. Two releases can report the same version and format. */
final class CodeSource {

  /** In the broker's working directory. */
  static final String FILE = "code-source.txt";

  static final Setup<BrokerService> REPORT =
      broker -> {
        URL source =
            LeveePersistenceAdapter.class.getProtectionDomain().getCodeSource().getLocation();
        Files.writeString(Path.of(FILE), source.toString());
      };

  private CodeSource() {}
}
