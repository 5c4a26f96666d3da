package io.levee.spring.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.JobMarks;
import io.levee.store.MessageIdentity;
import io.levee.store.StoredMessage;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The ids of job rows, {@code job-RANDOM:NUMBER}. An id is also its message's identity, as {@code
 * levee} prints it. The random part is never stored, so copies of a directory do not share it.
 */
final class JobIds {

  private final String producer = JobMarks.PRODUCER_PREFIX + random() + ":";

  /** Numbers of equal length keep the ids in order, so the indexes grow at one end. */
  private final AtomicLong last = new AtomicLong(1_000_000_000);

  String next() {
    return producer + last.incrementAndGet();
  }

  static String random() {
    byte[] bytes = new byte[JobMarks.RANDOM_CHARACTERS / 2];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  static String hash(String text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This JDK has no SHA-256", e);
    }
  }

  static MessageIdentity identity(String id) {
    int colon = id.lastIndexOf(':');
    return MessageIdentity.of(id.substring(0, colon), Long.parseLong(id.substring(colon + 1)));
  }

  /** Returns empty for a message that was not made from a row. */
  static Optional<String> of(StoredMessage message) {
    return of(message.identity());
  }

  static Optional<String> of(Optional<MessageIdentity> stored) {
    return stored.flatMap(JobMarks::idOf);
  }
}
