package io.levee.faults.cluster.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeliveriesTest {

  @Test
  void tellsLossesSecondCopiesAndRedeliveriesApart() {
    Deliveries deliveries = new Deliveries();
    deliveries.received("early", 1);
    deliveries.confirmed("early");
    deliveries.confirmed("lost");
    deliveries.confirmed("repeated");
    deliveries.received("repeated", 2);
    deliveries.received("repeated", 2);
    deliveries.received("repeated", 3);
    deliveries.received("repeated", 3);

    assertThat(deliveries.counts()).hasToString("sent=3 lost=1 duplicated=1 redelivered=2");
    assertThat(deliveries.someMissing()).containsExactly("lost");
  }

  @Test
  void aCommitInDoubtIsNeitherALossNorAFirstDelivery() {
    Deliveries deliveries = new Deliveries();
    deliveries.receivedInDoubt("applied");
    deliveries.confirmed("applied");
    deliveries.confirmed("rolled back");
    deliveries.receivedInDoubt("rolled back");
    deliveries.received("rolled back", 1);

    assertThat(deliveries.counts()).hasToString("sent=2 lost=0 duplicated=0 redelivered=0");
    assertThat(deliveries.inDoubt()).isOne();
  }
}
