package io.levee.ratis.security;

import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.cluster.TlsOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the last key store and trust store that passed the checks together. Thread-safe. */
final class CredentialReloader {

  private static final Logger log = LoggerFactory.getLogger(CredentialReloader.class);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
  private static final Duration WARNING_PERIOD = Duration.ofDays(30);
  private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  private final TlsOptions files;
  private final Consumer<Credentials> check;
  private volatile TlsContexts current;

  private List<String> loaded;
  private List<String> rejected = List.of();
  private Instant rejectedAt = Instant.MIN;
  private Instant warnedAt = Instant.MIN;

  /** Throws {@code CLUSTER_CONFIGURATION} if the files are unusable, as {@code check} does. */
  CredentialReloader(TlsOptions files, Consumer<Credentials> check) {
    this.files = files;
    this.check = check;
    loaded = Credentials.fingerprints(files);
    current = load();
  }

  TlsContexts current() {
    return current;
  }

  /** Returns whether the files have changed and are now in use. */
  synchronized boolean reload(Instant now) {
    // Taken before the load, so that a write during the load causes another.
    List<String> found = Credentials.fingerprints(files);
    if (found.equals(loaded)) {
      rejected = List.of();
      return false;
    }
    // The same files can pass later, when the certificate has become valid.
    boolean retry = found.equals(rejected);
    if (retry && isWithin(RETRY_INTERVAL, rejectedAt, now)) {
      return false;
    }
    try {
      current = load();
    } catch (RuntimeException e) {
      if (!retry) {
        log.warn(
            "The changed TLS files cannot be used, so the previous ones stay in use. A restart"
                + " would fail. {}",
            e instanceof StoreException ? e.getMessage() : unexpected(e));
      }
      rejected = found;
      rejectedAt = now;
      return false;
    }
    loaded = found;
    rejected = List.of();
    warnedAt = Instant.MIN;
    log.info(
        "Reloaded the key store {} and the trust store {}. The certificate is valid until {}.",
        files.keyStore(),
        files.trustStore(),
        current.credentials().expiry());
    return true;
  }

  synchronized void warnOfExpiry(Instant now) {
    Credentials credentials = current.credentials();
    Instant expiry = credentials.expiry();
    if (now.isBefore(expiry.minus(WARNING_PERIOD)) || isWithin(WARNING_INTERVAL, warnedAt, now)) {
      return;
    }
    warnedAt = now;
    log.warn(
        "The certificate '{}' in the key store {} {} at {}. Other nodes reject an expired"
            + " certificate. Replace the file with a renewed one; no restart is needed.",
        PlainText.of(credentials.firstToExpire().getSubjectX500Principal().toString()),
        files.keyStore(),
        now.isAfter(expiry) ? "expired" : "expires",
        expiry);
  }

  private TlsContexts load() {
    Credentials credentials = Credentials.load(files);
    check.accept(credentials);
    return TlsContexts.of(credentials);
  }

  private String unexpected(RuntimeException e) {
    return "Cannot load %s and %s: %s. Check both with keytool -list."
        .formatted(files.keyStore(), files.trustStore(), e);
  }

  /** False if the clock was set back, which must not suspend retries and warnings. */
  private static boolean isWithin(Duration interval, Instant start, Instant now) {
    return !now.isBefore(start) && now.isBefore(start.plus(interval));
  }
}
