package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What becomes of a store that a broker of another name has written. The name of the last one lies
 * beside the store, in the file {@value BrokerLayout#NAME_FILE}, for an operator to read.
 */
public enum OtherBroker {
  /** It is taken over, with a warning, and belongs to this broker from then on. */
  ADOPT,
  /** The broker does not start. */
  REFUSE;

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** Notes that the broker {@code name} has opened the store, and warns if it was another's. */
  public static void noteOpened(String name, Path directory) throws IOException {
    String before = lastIn(directory);
    if (before.equals(name)) {
      return;
    }
    if (!before.isEmpty()) {
      LOG.warn(
          "The store in {} belonged to broker '{}' and now belongs to '{}'. If this is a mistake,"
              + " stop this broker and correct its directory.",
          directory,
          before,
          name);
    }
    note(name, directory.resolve(BrokerLayout.NAME_FILE));
  }

  /** Whether {@code directory} has no broker's name yet. */
  static boolean isUnnamed(Path directory) throws IOException {
    return lastIn(directory).isEmpty();
  }

  static String lastIn(Path directory) throws IOException {
    Path file = directory.resolve(BrokerLayout.NAME_FILE);
    if (!Files.isRegularFile(file)) {
      return "";
    }
    // A damaged name counts as another broker's, which is refused or adopted with a warning.
    return PlainText.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip());
  }

  /** On a full disk the broker starts all the same, and is told of next time. */
  private static void note(String name, Path file) {
    try {
      Files.writeString(file, name + "\n");
    } catch (IOException e) {
      LOG.warn("Cannot write the broker's name to {}: {}", file, e.toString());
    }
  }
}
