package io.levee.activemq.limit;

import static io.levee.activemq.limit.Quotas.shared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.Logged;
import io.levee.activemq.StoreQuota;
import io.levee.activemq.limit.QuotaRule.WhenFull;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTempQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class QuotaRuleTest {

  private final List<QuotaRule> rules =
      new ArrayList<>(
          Stream.of(">", "*.eu", "a.>", "a.*", "a.b", "a", "x, y.*")
              .map(queues -> QuotaRule.parse(queues, null, 1L, null, WhenFull.BLOCK, false))
              .toList());

  private static void configure(StoreQuota... quotas) {
    new LeveePersistenceAdapter().setStoreQuotas(List.of(quotas));
  }

  @ParameterizedTest
  @CsvSource({
    "a.b, queue://a.b",
    "a.c, queue://a.*",
    "a.eu, queue://a.*",
    "a.b.c, queue://a.>",
    "a, queue://a",
    "b.eu, queue://*.eu",
    "y.eu, 'queue://x,queue://y.*'",
    "b, queue://>"
  })
  void mostSpecificPatternAppliesInAnyOrder(String queue, String quota) {
    for (int round = 0; round < rules.size(); round++) {
      Collections.rotate(rules, 1);
      assertThat(QuotaRule.choose(rules, new ActiveMQQueue(queue)))
          .map(QuotaRule::name)
          .contains(quota);
    }
  }

  @Test
  void queuePatternCoversNoTopicAndNoTemporaryQueue() {
    assertThat(QuotaRule.choose(rules, new ActiveMQTopic("a"))).isEmpty();
    assertThat(QuotaRule.choose(rules, new ActiveMQTempQueue("a"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "a,", "orders*", "orders>", "a.>.b", "topic://a", "a?b=c"})
  void patternThatWouldCoverNothingIsRefused(String queues) {
    assertThatThrownBy(() -> configure(shared(queues, "1gb")))
        .hasMessageStartingWith("storeQuotas: '" + queues + "' is not a queue name or wildcard.");
  }

  @Test
  void incompleteAndRepeatedEntriesAreRefused() {
    StoreQuota withoutLimit = new StoreQuota();
    withoutLimit.setTopic("news");

    assertThatThrownBy(() -> configure(withoutLimit))
        .hasMessageContaining("topic://news needs a limit above 0");
    assertThatThrownBy(() -> configure(shared("a", "0"))).hasMessageContaining("limit above 0");
    assertThatThrownBy(() -> shared("a", "much")).hasMessageStartingWith("limit: 'much' is not");
    assertThatThrownBy(() -> configure(shared(null, "1gb")))
        .hasMessageContaining("names no destination");
    assertThatThrownBy(() -> configure(shared("a,b.>", "1gb"), shared("b.>", "2gb")))
        .hasMessageContaining("queue://b.> occurs twice");
  }

  @Test
  void contradictoryCapsAreRefused() {
    StoreQuota quota = new StoreQuota();
    quota.setQueue("a");
    assertThatThrownBy(() -> quota.setWhenFull("drop"))
        .hasMessage("whenFull must be one of block, drop_oldest, dead_letter_oldest, not 'drop'");
    quota.setWhenFull("drop_oldest");
    assertThatThrownBy(() -> configure(quota)).hasMessageEndingWith("or only maxMessages.");
    quota.setMaxMessages(0);
    assertThatThrownBy(() -> configure(quota)).hasMessageContaining("queue://a has maxMessages=0");
    quota.setMaxMessages(5);
    configure(quota);
    quota.setWhenFull("block");
    assertThatThrownBy(() -> configure(quota)).hasMessageContaining("set whenFull to drop_oldest");
  }

  @Test
  void prefixIsOptional() {
    assertThat(
            QuotaRule.parse("queue://a.>, b", "topic://c", 1L, null, WhenFull.BLOCK, false).name())
        .isEqualTo("queue://a.>,queue://b,topic://c");
  }

  @ParameterizedTest
  @CsvSource({"orders.#, true", "a#b, true", "a b, true", "a;b, true", "'a, b.>', false"})
  void otherSeparatorsCauseAWarning(String queues, boolean warns) {
    Logged log = Logged.fromNowOn();
    configure(shared(queues, "1gb"));
    assertThat(log.has("'" + queues + "' may cover nothing")).isEqualTo(warns);
  }
}
