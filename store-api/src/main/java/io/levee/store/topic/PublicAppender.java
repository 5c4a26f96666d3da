package io.levee.store.topic;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.worker.MonotonicClock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Appends messages for anonymous clients, such as the users of a web form, and limits them to the
 * topic's {@linkplain TopicOptions#publicRate public rate}. Thread-safe.
 *
 * <p>Each instance counts its own appends in memory, including those that the topic then refuses.
 * Share one instance per topic. A restart resets the count.
 *
 * <p>Do not let a client choose a message's identity: {@code IDENTITY_EXISTS} would reveal which
 * messages exist. Use no identity, or one that the client cannot guess.
 */
public final class PublicAppender {

  private final Topic topic;
  private final InstantSource clock;

  /** Each message advances this by its share of the period, up to one period ahead of now. */
  private Instant spentUntil = Instant.MIN;

  /**
   * Creates an appender for {@code topic} that measures time with {@code clock} and starts with a
   * full burst allowance. The system clock is replaced by a monotonic one.
   */
  public PublicAppender(Topic topic, InstantSource clock) {
    this.topic = Objects.requireNonNull(topic, "topic");
    this.clock = MonotonicClock.replacingSystem(Objects.requireNonNull(clock, "clock"));
  }

  /**
   * Appends messages in one commit, or refuses all of them.
   *
   * @param messages at least one
   * @throws StoreException {@code TOPIC_NOT_PUBLIC} if the topic has no public rate; {@code
   *     TOPIC_RATE_EXCEEDED}, with {@linkplain StoreException#retryAfterMillis the time to wait}
   *     unless the list is larger than the rate ever allows; otherwise as {@link Topic#append(List,
   *     CommitDurability)}
   */
  public Appended append(List<TopicMessage> messages, CommitDurability durability) {
    admit(messages.size());
    return topic.append(messages, durability);
  }

  /**
   * Like {@link #append}, but does not wait for the commit. {@code TOPIC_NOT_PUBLIC} and {@code
   * TOPIC_RATE_EXCEEDED} are thrown by this call, not through the future.
   */
  public CompletableFuture<Appended> appendAsync(
      List<TopicMessage> messages, CommitDurability durability) {
    admit(messages.size());
    return topic.appendAsync(messages, durability);
  }

  private synchronized void admit(int messages) {
    PublicRate rate = topic.info().options().publicRate().orElseThrow(this::notPublic);
    if (messages > rate.messages()) {
      throw new StoreException(
          Code.TOPIC_RATE_EXCEEDED,
          "%s, so a batch of %d can never be accepted. Append smaller batches."
              .formatted(rateExceeded(rate), messages));
    }
    Duration time = Duration.ofMillis(rate.perMillis());
    Instant now = clock.instant();
    spentUntil = spent(now, time);
    Instant after = spentUntil.plus(time.dividedBy(rate.messages()).multipliedBy(messages));
    if (after.isAfter(now.plus(time))) {
      long waitMillis = Duration.between(now.plus(time), after).plusNanos(999_999).toMillis();
      throw StoreException.retryAfter(
          waitMillis,
          Code.TOPIC_RATE_EXCEEDED,
          "%s. Retry in %d ms.".formatted(rateExceeded(rate), waitMillis));
    }
    spentUntil = after;
  }

  /** Caps the debt at one period. It is larger after the clock was set back or the rate changed. */
  private Instant spent(Instant now, Duration time) {
    Instant most = now.plus(time);
    Instant spent = spentUntil.isBefore(now) ? now : spentUntil;
    return spent.isAfter(most) ? most : spent;
  }

  private String rateExceeded(PublicRate rate) {
    return "Rate limit exceeded for topic %s: anonymous clients may append %s per %s"
        .formatted(
            topic.name(),
            rate.messages() == 1 ? "1 message" : rate.messages() + " messages",
            period(rate.perMillis()));
  }

  /** The period in the largest unit that divides it: "minute", "90 seconds". */
  private static String period(long millis) {
    for (TimeUnit unit : List.of(DAYS, HOURS, MINUTES, SECONDS)) {
      if (millis % unit.toMillis(1) == 0) {
        long amount = millis / unit.toMillis(1);
        String plural = unit.name().toLowerCase(Locale.ROOT);
        return amount == 1 ? plural.substring(0, plural.length() - 1) : amount + " " + plural;
      }
    }
    return millis + " ms";
  }

  private StoreException notPublic() {
    return new StoreException(
        Code.TOPIC_NOT_PUBLIC,
        ("Topic %s does not accept messages from anonymous clients. Set a public rate"
                + " on the topic to allow them.")
            .formatted(topic.name()));
  }
}
