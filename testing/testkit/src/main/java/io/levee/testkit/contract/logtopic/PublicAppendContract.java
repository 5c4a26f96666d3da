package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.NOT_A_TOPIC;
import static io.levee.store.StoreException.Code.TOPIC_MESSAGE_TOO_LARGE;
import static io.levee.store.StoreException.Code.TOPIC_NOT_PUBLIC;
import static io.levee.store.StoreException.Code.TOPIC_RATE_EXCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.topic.PublicAppender;
import io.levee.store.topic.PublicRate;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicOptions;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Topics that those append to whom nobody knows. */
public abstract class PublicAppendContract extends LogContractCase {

  private static final String SIGNUPS = "signups";
  private static final TopicOptions BOUNDED = TopicOptions.KEEP_ALL.takingMessagesUpTo(20);
  private static final TopicOptions THREE_A_MINUTE =
      BOUNDED.openToAnyone(new PublicRate(3, 60_000));

  private Topic signups;
  private PublicAppender anyone;

  @BeforeEach
  void openTheDoor() {
    signups = store.topics().create(SIGNUPS, THREE_A_MINUTE);
    anyone = new PublicAppender(signups, clock);
  }

  private void comes(String... values) {
    anyone.append(events(values), CommitDurability.SYNC);
  }

  private StoreException refused(String... values) {
    StoreException refusal = catchThrowableOfType(StoreException.class, () -> comes(values));
    assertThat(refusal.code()).isEqualTo(TOPIC_RATE_EXCEEDED);
    return refusal;
  }

  @Test
  void aQuietTopicTakesAllAtOnceAndThenOneAfterTheOther() {
    comes("1", "2", "3");
    assertThat(refused("x").retryAfterMillis()).hasValue(20_000);
    assertThat(refused("x", "x").retryAfterMillis()).hasValue(40_000);
    assertThat(refused("x"))
        .hasMessageContaining("topic signups: anonymous clients may append 3 messages per minute");

    advance(19_999);
    assertThat(refused("x").retryAfterMillis()).hasValue(1);
    advance(1);
    comes("4");
    refused("x");
    clock.advance(Duration.ofHours(1));
    comes("5", "6", "7");
    refused("x");

    assertThat(all(signups)).containsExactly("1 1", "2 2", "3 3", "4 4", "5 5", "6 6", "7 7");
  }

  @Test
  void moreThanTheRateAtOnceIsNeverTaken() {
    assertThat(refused("1", "2", "3", "4").retryAfterMillis()).isEmpty();
    comes("1", "2", "3");
  }

  @Test
  void theRateIsKeptAndWhatWasCountedIsForgotten() {
    comes("1", "2", "3");
    signups.append(event("known"));
    reopen();
    signups = store.topics().get(SIGNUPS);
    anyone = new PublicAppender(signups, clock);

    assertThat(signups.info().options()).isEqualTo(THREE_A_MINUTE);
    comes("5", "6", "7");
    refused("x");
  }

  @Test
  void theRateThatHoldsIsTheOneOfNow() {
    comes("1", "2", "3");
    store.topics().alter(SIGNUPS, BOUNDED.openToAnyone(new PublicRate(10, 10_000)));
    assertThat(refused("x").retryAfterMillis()).hasValue(1_000);
    clock.advance(Duration.ofSeconds(1));
    comes("4");
    store.topics().alter(SIGNUPS, BOUNDED);
    assertThat(refusal(() -> comes("x"))).isEqualTo(TOPIC_NOT_PUBLIC);
    store.topics().drop(SIGNUPS);
    assertThat(refusal(() -> comes("x"))).isEqualTo(NOT_A_TOPIC);
  }

  @Test
  void aClockThatIsSetBackClosesTheDoorForNoLongerThanTheRateSays() {
    comes("1", "2", "3");
    clock.advance(Duration.ofDays(-1));

    assertThat(refused("x").retryAfterMillis()).hasValue(20_000);
  }

  @Test
  void whatTheTopicRefusesIsCounted() {
    for (int i = 0; i < 3; i++) {
      assertThat(refusal(() -> comes("larger than 20 bytes."))).isEqualTo(TOPIC_MESSAGE_TOO_LARGE);
    }
    refused("x");
    assertThat(refusal(() -> anyone.appendAsync(events("x"), CommitDurability.SYNC).join()))
        .isEqualTo(TOPIC_RATE_EXCEEDED);
  }

  @Test
  void anOpenDoorHasABoundAndTellsNothing() {
    PublicRate rate = new PublicRate(1, 1);
    assertThatIllegalArgumentException().isThrownBy(() -> TopicOptions.KEEP_ALL.openToAnyone(rate));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> BOUNDED.deduplicatingMillis(1).openToAnyone(rate));
    assertThatIllegalArgumentException().isThrownBy(() -> new PublicRate(0, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> new PublicRate(1, 0));
  }
}
