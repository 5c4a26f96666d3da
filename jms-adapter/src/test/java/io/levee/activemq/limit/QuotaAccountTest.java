package io.levee.activemq.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.Logged;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class QuotaAccountTest {

  private final QuotaAccount account =
      new QuotaAccount(
          QuotaRule.parse("counted.>", null, 100L, null, QuotaRule.WhenFull.BLOCK, false),
          "queue://counted.>");
  private final AtomicLong bytes = new AtomicLong();
  private final QuotaAccount.Member member = account.add(bytes::get);

  @Test
  void membersShareTheLimitUntilOneIsRemoved() {
    QuotaAccount.Member other = account.add(() -> 60);
    bytes.set(39);
    assertThat(member.isAtQuota()).isFalse();
    bytes.set(40);
    assertThat(member.isAtQuota()).isTrue();
    assertThat(other.isAtQuota()).isTrue();

    other.remove();
    assertThat(account.usedBytes()).isEqualTo(40);
    bytes.set(100);
    assertThat(member.isAtQuota()).isTrue();
    assertThat(other.isAtQuota()).isFalse();
  }

  @Test
  void sendSeesWhatThePreviousOneHasStoredInAnotherDestination() {
    QuotaAccount.Member other = account.add(() -> 0);
    assertThat(member.isAtQuota()).isFalse();
    bytes.set(100);

    assertThat(other.isAtQuota()).isTrue();
  }

  @Test
  void warningIsRepeatedOnlyAfterTheUseHasHalved() {
    Logged log = Logged.fromNowOn();
    for (long used : new long[] {100, 99, 101, 51, 102, 50, 103}) {
      bytes.set(used);
      assertThat(account.review()).isEqualTo(used >= 100);
    }

    assertThat(log.lines())
        .filteredOn(line -> line.contains("queue://counted.> has reached its store quota"))
        .satisfiesExactly(
            first -> assertThat(first).contains("100 of 100 bytes"),
            second -> assertThat(second).contains("103 of 100 bytes"));
  }
}
