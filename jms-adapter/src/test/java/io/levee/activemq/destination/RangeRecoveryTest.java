package io.levee.activemq.destination;

import static io.levee.activemq.StartedAdapter.CONTEXT;
import static io.levee.activemq.StartedAdapter.ack;
import static io.levee.activemq.StartedAdapter.id;
import static io.levee.activemq.StartedAdapter.sendAll;
import static io.levee.activemq.StartedAdapter.sendWithPriority;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.RecordingRecoveryListener;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.activemq.store.MessageRecoveryContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Ranges of messages, as the broker's command for backups asks for them. */
final class RangeRecoveryTest extends QueueCase {

  @BeforeEach
  void start() throws Exception {

    sendAll(queue, 1, 9);
    queue.removeMessage(CONTEXT, ack(QUEUE, id(3), null));
  }

  private List<Long> range(UnaryOperator<MessageRecoveryContext.Builder> wanted) throws Exception {
    RecordingRecoveryListener handedOut = new RecordingRecoveryListener();
    queue.recoverMessages(
        wanted
            .apply(new MessageRecoveryContext.Builder().messageRecoveryListener(handedOut))
            .build());
    return handedOut.numbers();
  }

  private static String name(long number) {
    return id(number).toString();
  }

  @Test
  void bothEndsBelongToARange() throws Exception {
    assertThat(range(wanted -> wanted.startMessageId(name(2)).endMessageId(name(5))))
        .containsExactly(2L, 4L, 5L);
    assertThat(range(wanted -> wanted.startMessageId(name(7)))).containsExactly(7L, 8L, 9L);
    assertThat(range(wanted -> wanted.endMessageId(name(2)))).containsExactly(1L, 2L);
  }

  @Test
  void aRangeHoldsNoMoreThanIsWanted() throws Exception {
    assertThat(range(wanted -> wanted.offset(3).maxMessageCountReturned(2)))
        .containsExactly(4L, 5L);
    assertThat(range(wanted -> wanted.maxMessageCountReturned(1))).containsExactly(1L);
  }

  @Test
  void anUnknownStartIsTheHeadAndAnUnknownEndLiesBehindWhatIsWanted() throws Exception {
    assertThat(range(wanted -> wanted.startMessageId("nonsense").endMessageId(name(2))))
        .containsExactly(1L, 2L);
    assertThat(
            range(wanted ->
                wanted.startMessageId(name(4)).endMessageId(name(99)).maxMessageCountReturned(2)))
        .containsExactly(4L, 5L);
  }

  @Test
  void aRangeWhoseEndLiesBeforeItsStartIsRefused() {
    assertThatThrownBy(() -> range(w -> w.startMessageId(name(5)).endMessageId(name(2))))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(name(5));
  }

  @Test
  void aRangeGoesThroughEveryBand() throws Exception {
    queue.setPrioritizedMessages(true);
    sendWithPriority(queue, 10, 9);

    assertThat(range(wanted -> wanted.startMessageId(name(8)))).containsExactly(10L, 8L, 9L);
    assertThat(range(wanted -> wanted.startMessageId(name(8)).endMessageId(name(9))))
        .containsExactly(8L, 9L);
  }

  @Test
  @SuppressWarnings("removal") // ActiveMQ 5.19.7 has only the old name
  void onlyARangeWithoutACursorOfItsOwnMovesThePages() throws Exception {
    range(wanted -> wanted.maxMessageCountReturned(2));
    assertThat(range(wanted -> wanted.useDedicatedCursor(false).maxMessageCountReturned(2)))
        .containsExactly(1L, 2L);

    assertThat(next(1)).containsExactly(4L);
  }
}
