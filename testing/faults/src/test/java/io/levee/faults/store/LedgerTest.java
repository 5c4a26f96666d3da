package io.levee.faults.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTest {

  /** Sends a and b, then consumes a and sends c. */
  private static final String HISTORY =
      "BEGIN w0 SYNC a=1 b=2|CONFIRMED w0 0|BEGIN w0 SYNC a= c=3|CONFIRMED w0 0";

  private static final String BUFFERED_PAIR =
      "BEGIN w0 BUFFERED a=1|CONFIRMED w0 0|BEGIN w1 BUFFERED b=2|CONFIRMED w1 0";

  @Test
  void acceptsTheConfirmedContents() {
    assertThat(check(HISTORY, "b 2", "c 3")).isEmpty();
  }

  @Test
  void noticesALostMessage() {
    assertThat(check(HISTORY, "c 3")).containsExactly("LOST b");
  }

  @Test
  void noticesAResurrectedMessage() {
    assertThat(check(HISTORY, "a 1", "b 2", "c 3")).containsExactly("RESURRECTED a");
  }

  @Test
  void noticesAnAlteredMessage() {
    assertThat(check(HISTORY, "b 9", "c 3")).containsExactly("ALTERED b");
  }

  @Test
  void noticesADuplicatedMessage() {
    assertThat(check(HISTORY, "b 2", "b 2", "c 3")).containsExactly("DUPLICATED b");
  }

  @Test
  void noticesALostOverwrite() {
    assertThat(check(HISTORY + "|BEGIN w0 SYNC b=4|CONFIRMED w0 0", "b 2", "c 3"))
        .containsExactly("LOST b");
  }

  @Test
  void acceptsAnUnconfirmedTransactionOnlyAsAWhole() {
    String history = "BEGIN w0 SYNC a=1 b=2";
    assertThat(check(history)).isEmpty();
    assertThat(check(history, "a 1", "b 2")).isEmpty();
    assertThat(check(history, "a 1")).isNotEmpty();
  }

  @Test
  void noticesARejectedTransactionThatTookEffect() {
    assertThat(check("BEGIN w0 SYNC a=1|REJECTED w0 0", "a 1")).containsExactly("RESURRECTED a");
  }

  @Test
  void aKillMayNotLoseBufferedCommits() {
    assertThat(check(BUFFERED_PAIR, "a 1")).containsExactly("LOST b");
  }

  @Test
  void aPowerCutMayLoseBufferedCommitsOnlyAsASuffix() {
    assertThat(check(Ledger.Guarantee.SYNCED, BUFFERED_PAIR)).isEmpty();
    assertThat(check(Ledger.Guarantee.SYNCED, BUFFERED_PAIR, "a 1")).isEmpty();
    assertThat(check(Ledger.Guarantee.SYNCED, BUFFERED_PAIR, "b 2")).containsExactly("LOST a");
  }

  @Test
  void aSyncedCommitProtectsEarlierBufferedOnes() {
    assertThat(check(Ledger.Guarantee.SYNCED, BUFFERED_PAIR + "|BEGIN w2 SYNC c=3|CONFIRMED w2 0"))
        .containsExactlyInAnyOrder("LOST a", "LOST b", "LOST c");
  }

  private static List<String> check(String history, String... entries) {
    return check(Ledger.Guarantee.ALL, history, entries);
  }

  private static List<String> check(Ledger.Guarantee guarantee, String history, String... entries) {
    Ledger ledger = new Ledger();
    ledger.replay(Events.of(history), guarantee);
    return ledger.replay(Events.read(entries), guarantee).stream()
        .map(Violation::toString)
        .toList();
  }
}
