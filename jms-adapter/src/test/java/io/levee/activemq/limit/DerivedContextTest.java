package io.levee.activemq.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Set;
import org.apache.activemq.broker.ConnectionContext;
import org.junit.jupiter.api.Test;

/**
 * {@link DerivedContext} copies ActiveMQ's context field by field, so a new field would be lost.
 */
final class DerivedContextTest {

  private static final String HANDLED_FIELDS =
      """
      broker clientId clientMaster connection connectionId connectionState connector dontSendReponse
      faultTolerant inRecoveryMode longTermStoreContext messageAuthorizationPolicy
      messageEvaluationContext networkConnection producerFlowControl reconnect securityContext
      stopping transaction transactions userName wireFormatInfo xid
      """;

  /** From ActiveMQ 6.4 on. One applies only to a begin, and the other sets a log level. */
  private static final Set<String> NOT_NEEDED =
      Set.of("internalTransaction", "xaOwnerMismatchWarned");

  @Test
  void activeMqHasNoFieldThatTheCopyMisses() {
    assertThat(Arrays.stream(ConnectionContext.class.getDeclaredFields()))
        .filteredOn(field -> !Modifier.isStatic(field.getModifiers()))
        .filteredOn(field -> !NOT_NEEDED.contains(field.getName()))
        .extracting(Field::getName)
        .as("copy a new field in DerivedContext, and then list it here")
        .containsExactlyInAnyOrder(HANDLED_FIELDS.strip().split("\\s+", -1));
  }
}
