package io.levee.store.topic;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Appends for those whom nobody knows, such as the senders of a form, as often as the {@linkplain
 * TopicOptions#publicRate public rate} of the topic allows. A quiet topic takes all its messages at
 * once, and then one after the other.
 *
 * <p>It counts in memory what is appended through it, also what the topic then refuses: a program
 * makes one for each topic and has everybody share it, and a restart forgets. An identity that a
 * stranger chose would tell him by its refusal which messages there are; so give him none, or one
 * that he cannot guess. All methods may be called from any thread.
 */
public final class PublicAppender {

  private final Topic topic;
  private final InstantSource clock;

  /** Each message moves this on by its share of the time, up to the whole time ahead of now. */
  private Instant spentUntil = Instant.MIN;

  /** An appender to {@code topic} that has counted nothing; {@code clock} says what time it is. */
  public PublicAppender(Topic topic, InstantSource clock) {
    this.topic = Objects.requireNonNull(topic, "topic");
    this.clock = Objects.requireNonNull(clock, "clock");
  }

  /**
   * Appends messages in one commit, or refuses all of them.
   *
   * @param messages at least one
   * @throws StoreException {@code TOPIC_NOT_PUBLIC}; {@code TOPIC_RATE_EXCEEDED}, which {@linkplain
   *     StoreException#retryAfterMillis tells} when there is room for as many, unless there never
   *     is; and as {@link Topic#append(List, CommitDurability)}
   */
  public Appended append(List<TopicMessage> messages, CommitDurability durability) {
    admit(messages.size());
    return topic.append(messages, durability);
  }

  /** The same without waiting for the commit; the rate refuses at once. */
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

  /** More than the whole time ahead it is when the clock was set back, or the rate was changed. */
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
