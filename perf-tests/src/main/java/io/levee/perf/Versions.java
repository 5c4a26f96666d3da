package io.levee.perf;

import com.arjuna.ats.jta.TransactionManager;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.security.CodeSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.broker.BrokerService;
import org.fusesource.leveldbjni.internal.NativeDB;
import org.rocksdb.RocksDB;

/** The versions of the measured software. */
final class Versions {

  private static final Pattern JAR = Pattern.compile(".*/[a-z-]+-(?<version>\\d[^/]*)\\.jar");

  private Versions() {}

  static Map<String, String> measured() {
    Map<String, String> versions = new LinkedHashMap<>();
    versions.put("levee", commit().orElse(ofJar(LevelDbMessageStore.class)));
    versions.put("activemq", ofJar(BrokerService.class));
    versions.put("artemis", ofJar(EmbeddedActiveMQ.class));
    versions.put("leveldbjni", ofJar(NativeDB.class));
    versions.put("rocksdb", ofJar(RocksDB.class));
    versions.put("narayana", ofJar(TransactionManager.class));
    return versions;
  }

  /** Reads the version from the jar's manifest, or else from its file name. */
  private static String ofJar(Class<?> type) {
    return Optional.ofNullable(type.getPackage().getImplementationVersion())
        .map(version -> version.replaceFirst(" .*", ""))
        .or(() -> ofFileName(type))
        .orElse("unknown");
  }

  private static Optional<String> ofFileName(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    Matcher name = JAR.matcher(source == null ? "" : source.getLocation().getPath());
    return name.matches() ? Optional.of(name.group("version")) : Optional.empty();
  }

  /** The commit that is checked out here; empty outside of a working copy. */
  private static Optional<String> commit() {
    try {
      return Optional.of(Launcher.of("git", "describe", "--always", "--dirty").run());
    } catch (IOException e) {
      return Optional.empty(); // there is no git, or no working copy
    }
  }
}
