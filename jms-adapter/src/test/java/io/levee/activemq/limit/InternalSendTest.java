package io.levee.activemq.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.junit.jupiter.api.Test;

final class InternalSendTest {

  private static final InternalSend.Cause DEAD_LETTER = new InternalSend.Cause() {};

  @Test
  void aDeadLetterWithinAnEditTakesOverUntilItEnds() {
    InternalSend.because(
        InternalSend.EDIT,
        () -> {
          assertThat(InternalSend.because(DEAD_LETTER, InternalSend::isGivingUp)).isTrue();
          assertThat(InternalSend.isGivingUp()).isFalse();
          assertThat(InternalSend.isEdit()).isTrue();
          return null;
        });

    assertThat(InternalSend.cause()).isEmpty();
  }

  @Test
  void aPoolThreadSendsADeadLetterOnlyWhileItsSendLasts() throws Exception {
    try (ExecutorService pool = Executors.newSingleThreadExecutor()) {
      InternalSend.because(
          DEAD_LETTER,
          () -> {
            try (InternalSend send = InternalSend.begin()) {
              ProducerBrokerExchange exchange = send.follow(new ProducerBrokerExchange());
              assertThat(pool.submit(InternalSend::isDeadLetter).get()).isFalse();
              pool.submit(exchange::getConnectionContext).get();
              assertThat(pool.submit(InternalSend::isDeadLetter).get()).isTrue();
            }
            return null;
          });

      assertThat(pool.submit(InternalSend::isDeadLetter).get()).isFalse();
    }
  }
}
