package io.levee.activemq.host;

import static java.util.stream.Collectors.joining;

import io.levee.activemq.access.AdapterLog;
import jakarta.jms.Destination;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQDestination;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that this build of Levee suits the broker. This class must load on any ActiveMQ. */
public final class ActiveMqVersion {

  private record Release(int major, int minor, int patch) {

    static Optional<Release> parse(String version) {
      Matcher numbers = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})").matcher(version);
      return numbers.lookingAt()
          ? Optional.of(
              new Release(
                  Integer.parseInt(numbers.group(1)),
                  Integer.parseInt(numbers.group(2)),
                  Integer.parseInt(numbers.group(3))))
          : Optional.empty();
    }

    boolean isTooOld() {
      return major < 5 || (major == 5 && minor < 19) || (major == 6 && minor < 1);
    }

    /** Compares within the line, because a patch release can change the store's interface too. */
    boolean isKnown() {
      return TESTED.stream()
          .anyMatch(t -> t.major == major && t.minor == minor && t.patch >= patch);
    }

    @Override
    public String toString() {
      return major + "." + minor + "." + patch;
    }
  }

  private static final List<Release> TESTED =
      List.of(
          new Release(5, 19, 7),
          new Release(6, 1, 8),
          new Release(6, 2, 10),
          new Release(6, 3, 3),
          new Release(6, 4, 1));

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final AtomicBoolean WARNED = new AtomicBoolean();

  private ActiveMqVersion() {}

  /** Throws if Levee cannot run on this ActiveMQ, and warns once if that is newer than tested. */
  public static void check() {
    Optional<Release> release = Release.parse(running());
    if (release.filter(Release::isTooOld).isPresent()) {
      throw refuse("which Levee does not support. Install ActiveMQ Classic 5.19, or 6.1 or later.");
    }
    if (!hasSameJmsApi()) {
      throw refuse(
          running().startsWith("5.")
              ? "but this Levee is built for ActiveMQ 6. Install the zip whose name ends in -activemq5.zip, or use levee-jms-adapter with the Maven classifier activemq5 and exclude the one that levee-monitor brings."
              : "but this Levee is built for ActiveMQ 5.19. Install a zip without activemq5 in its name, or use levee-jms-adapter without a Maven classifier.");
    }
    if (release.filter(Release::isKnown).isEmpty() && !WARNED.getAndSet(true)) {
      LOG.warn(
          "This release of Levee was not tested with ActiveMQ {}, only with {}. The broker starts anyway. Upgrade Levee when a release lists your version.",
          running(),
          tested());
    }
  }

  /** Not from the manifest, which in a merged jar has the application's version. */
  static String running() {
    return BrokerService.BROKER_VERSION;
  }

  static String remedy() {
    return "Install a tested ActiveMQ Classic (%s), or a release of Levee that supports this version."
        .formatted(tested());
  }

  private static String tested() {
    return TESTED.stream().map(Release::toString).collect(joining(", "));
  }

  /** The build for 5.19 renames the JMS package in this class too. */
  private static boolean hasSameJmsApi() {
    try {
      return Destination.class.isAssignableFrom(ActiveMQDestination.class);
    } catch (NoClassDefFoundError absent) {
      return false;
    }
  }

  /** Also logs the line, because the launcher buries an exception in Spring's. */
  private static IllegalStateException refuse(String problem) {
    String line = "The broker is ActiveMQ " + running() + ", " + problem;
    LOG.error("{}", line);
    return new IllegalStateException(line);
  }
}
