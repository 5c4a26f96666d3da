package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.transaction.InDoubt;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.store.SharedFileLocker;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;

/** Every attribute of KahaDB, set on Levee's bean as Spring sets it. */
final class KahaDbAttributesTest {

  private static final Set<String> SAME =
      Set.of(
          "brokerName",
          "brokerService",
          "usageManager",
          "directory",
          "concurrentStoreAndDispatchQueues",
          "enableSubscriptionStatistics");
  private static final Set<String> MAPPED =
      Set.of(
          "purgeRecoveredXATransactionStrategy",
          "maxFailoverProducersToTrack",
          "archiveDataLogs",
          "directoryArchive",
          "databaseLockedWaitDelay");
  private static final Set<String> REFUSED = Set.of("dataFileFactory", "transactionIdTransformer");

  private final LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
  private final BeanWrapper bean = PropertyAccessorFactory.forBeanPropertyAccess(adapter);

  static Stream<String> attributes() {
    return Arrays.stream(KahaDBPersistenceAdapter.class.getDeclaredMethods())
        .map(Method::getName)
        .filter(name -> name.startsWith("set"))
        .map(name -> Character.toLowerCase(name.charAt(3)) + name.substring(4));
  }

  static Stream<String> ignored() {
    return attributes()
        .filter(name -> Stream.of(SAME, MAPPED, REFUSED).noneMatch(set -> set.contains(name)));
  }

  @Test
  void theBeanKnowsEveryAttribute() {
    assertThat(attributes()).contains("journalMaxFileLength").allMatch(bean::isWritableProperty);
  }

  @ParameterizedTest
  @MethodSource("ignored")
  void anIgnoredAttributeChangesNothingAndNamesWhatToUse(String attribute) {
    Logged log = Logged.fromNowOn();
    bean.setPropertyValue(attribute, "32mb");

    assertThat(adapter.options()).isEqualTo(new LeveePersistenceAdapter().options());
    assertThat(log.lines())
        .filteredOn(line -> line.contains("Ignoring the KahaDB attribute " + attribute + ". "))
        .singleElement()
        .asString()
        .contains("WARN")
        .containsPattern("[Uu]se \\S");
  }

  @ParameterizedTest
  @FieldSource("REFUSED")
  void anAttributeThatProtectsDataIsRefused(String attribute) {
    assertThatThrownBy(() -> bean.setPropertyValue(attribute, "true"))
        .rootCause()
        .hasMessageContainingAll("does not support the KahaDB attribute " + attribute, "Use ");
  }

  @ParameterizedTest
  @CsvSource({"NEVER, KEEP", "commit, COMMIT", "ROLLBACK, ROLLBACK"})
  void theXaStrategyIsMapped(String strategy, InDoubt expected) {
    adapter.setInDoubtAtStart(expected == InDoubt.KEEP ? "commit" : "keep");
    bean.setPropertyValue("purgeRecoveredXATransactionStrategy", strategy);
    assertThat(adapter.inDoubt()).isEqualTo(expected);
  }

  @Test
  void anUnknownXaStrategyIsRefused() {
    assertThatThrownBy(() -> adapter.setPurgeRecoveredXATransactionStrategy("keep"))
        .hasMessageContaining("must be NEVER, COMMIT or ROLLBACK, not 'keep'");
  }

  @ParameterizedTest
  @CsvSource({"0, 10000", "64, 10000", "50000, 50000"})
  void theTrackedProducersAreRaisedAndNeverLowered(String attribute, int expected) {
    bean.setPropertyValue("maxFailoverProducersToTrack", attribute);
    assertThat(adapter.options().maxProducers()).isEqualTo(expected);
  }

  @Test
  void theLockDelayIsMapped() throws IOException {
    bean.setPropertyValue("databaseLockedWaitDelay", "250");
    assertThat(((SharedFileLocker) adapter.getLocker()).getLockAcquireSleepInterval())
        .isEqualTo(250);
  }
}
