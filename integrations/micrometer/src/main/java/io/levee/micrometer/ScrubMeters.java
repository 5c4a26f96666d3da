package io.levee.micrometer;

import io.levee.store.ScrubStatus;
import java.time.Instant;

/** The meters of a scrubber, for a store and for a node of a cluster. */
final class ScrubMeters {

  private ScrubMeters() {}

  static void bind(Binding<ScrubStatus> levee, String prefix) {
    levee
        .about(
            "Files in which the scrubber has found damage, in live data, dead data or the archive")
        .gauge(prefix + "damaged.files", ScrubStatus::liveDamageCount, "data", "live")
        .gauge(prefix + "damaged.files", ScrubStatus::deadDamageCount, "data", "dead")
        .gauge(prefix + "damaged.files", ScrubStatus::archiveDamageCount, "data", "archive");
    levee
        .about("1 while a scrub pass is running")
        .gauge(prefix + "running", s -> s.running() ? 1 : 0);
    levee
        .about("The share of the running scrub pass that is done")
        .gauge(prefix + "progress", ScrubStatus::progress);
    levee.about("Completed scrub passes").counter(prefix + "passes", ScrubStatus::passes);
    levee.about("Bytes read by the scrubber").byteCounter(prefix + "read", ScrubStatus::bytesRead);
    levee
        .about("When the last scrub pass was completed, in seconds since 1970; 0 if none was")
        .gauge(prefix + "last.end", s -> s.lastPassEnd().map(Instant::getEpochSecond).orElse(0L));
  }
}
