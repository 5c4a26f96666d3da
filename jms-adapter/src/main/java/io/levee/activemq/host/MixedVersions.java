package io.levee.activemq.host;

import io.levee.activemq.access.AdapterLog;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the jars that an upgrade has left on the class path. ActiveMQ loads the oldest first, so
 * this class must need nothing else of Levee. {@code bin/levee} applies the same rule.
 */
public final class MixedVersions {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final AtomicBoolean CHECKED = new AtomicBoolean();

  private static final Pattern JAR =
      Pattern.compile(
          "(?:jar:)?(?:file:)?(?<path>.*/(?<name>levee-(?:store-[a-z]+|dtx|jms-adapter|monitor)"
              + "|ratis-[a-z-]+|rocksdbjni|leveldbjni-all)"
              + "-(?<version>\\d{1,4}(?:\\.\\d{1,4})+)(?<snapshot>-SNAPSHOT|-\\d{8})?[^/]*\\.jar)!/.*");

  /** Levee's own jars are one family, because they must have the same version. */
  private record Jar(String path, String family, Version version) {}

  private MixedVersions() {}

  /** Logs a warning if versions are mixed, at the first call. */
  public static void warnOnce() {
    if (!CHECKED.getAndSet(true)) {
      try {
        describe(MixedVersions.class.getClassLoader()).ifPresent(LOG::warn);
      } catch (IOException e) {
        LOG.warn("Cannot check the class path for older jars of Levee: {}", e.toString());
      }
    }
  }

  static Optional<String> describe(ClassLoader loader) throws IOException {
    List<Jar> jars = new ArrayList<>();
    for (URL manifest : Collections.list(loader.getResources("META-INF/MANIFEST.MF"))) {
      Matcher jar = JAR.matcher(manifest.toString().replace("%20", " "));
      if (jar.matches()) {
        jars.add(
            new Jar(
                jar.group("path"),
                jar.group("name").replaceFirst("^levee-.*", "levee"),
                Version.parse(
                    jar.group("version") + (jar.group("snapshot") == null ? "" : "-SNAPSHOT"))));
      }
    }
    List<String> older =
        jars.stream()
            .filter(jar -> hasNewer(jar, jars))
            .map(Jar::path)
            .distinct()
            .sorted()
            .toList();
    return older.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Levee's jars have mixed versions, so the broker may run old code. Stop it, and delete the older jars: "
                + String.join(", ", older));
  }

  private static boolean hasNewer(Jar jar, List<Jar> all) {
    return all.stream()
        .anyMatch(
            other -> other.family.equals(jar.family) && other.version.compareTo(jar.version) > 0);
  }
}
