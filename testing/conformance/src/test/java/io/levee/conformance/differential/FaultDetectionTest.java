package io.levee.conformance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.ProxyMessageStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The comparison accepts a correct store and reports a faulty one. */
@Tag("slow")
@Tag("harnesses")
class FaultDetectionTest {

  /** Without the cursor cache, so that consumers read what the store has. */
  private static final List<Scenario> SCENARIOS =
      Stream.of(147L, 24L, 16L, 2L).map(Generator::scenario).toList();

  private static final Scenario SCENARIO = SCENARIOS.get(0);

  /** Each affects the stored copy of one message only. */
  enum Fault {
    NONE,
    LOSES_MESSAGE,
    LOSES_ACK,
    CHANGES_PRIORITY,
    MARKS_REDELIVERED
  }

  @TempDir Path directory;

  @Test
  void kahaDbEqualsItself() throws Exception {
    Result result = new Runner(directory, kahaDbWith(Fault.NONE)).compare(SCENARIO);

    assertThat(result.firstDifference()).as(result::report).isEqualTo(SCENARIO.steps().size());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void aFaultIsReportedWithSeedStepsAndCommand(Fault fault) throws Exception {
    for (Scenario scenario : SCENARIOS) {
      Result result = new Runner(directory, kahaDbWith(fault)).compare(scenario);
      if (result.differs()) {
        assertThat(result.report())
            .contains(
                "Seed " + scenario.seed(),
                "0. " + scenario.steps().get(0),
                "scripts/differential --seed " + scenario.seed())
            .doesNotContain("aborted");
        return;
      }
    }
    throw new AssertionError("No scenario detected " + fault);
  }

  @Test
  void aBrokerThatDoesNotStartIsADifference() throws Exception {
    Runner runner =
        new Runner(
            directory,
            (broker, settings) -> {
              throw new IOException("no store");
            });

    assertThat(runner.compare(SCENARIO).report()).contains("differs at step 0", "no store");
  }

  @Test
  void aRefusalIsIntendedOnlyInItsDocumentedSituation() {
    String refusal = "queue://q.a cannot be removed while an XA branch uses it";

    assertThat(IntendedDifference.explaining(noted(Trace.IN_DOUBT), noted(refusal), 0)).isPresent();
    assertThat(IntendedDifference.explaining(noted(""), noted(refusal), 0)).isEmpty();
    assertThat(IntendedDifference.explaining(noted(Trace.IN_DOUBT), noted("another error"), 0))
        .isEmpty();
  }

  @Test
  void onlyKahaDbsRepeatsAfterAnExpirySweepAreIntended() {
    Trace repeats = received(Trace.SWEEP, 1, 2, 1, 2, 3);

    assertThat(IntendedDifference.explaining(repeats, received("", 1, 2, 3), 1))
        .contains(IntendedDifference.REPEAT_AFTER_EXPIRY);
    assertThat(IntendedDifference.explaining(repeats, received("", 1, 2), 1)).isEmpty();
    assertThat(IntendedDifference.explaining(repeats, received("", 1, 2, 1, 3), 1)).isEmpty();
    assertThat(IntendedDifference.explaining(received("", 1, 1), received("", 1), 1)).isEmpty();
    assertThat(IntendedDifference.explaining(received(Trace.SWEEP, 1, 2), received("", 2, 1), 1))
        .isEmpty();
  }

  @Test
  void fullMemoryExplainsAnotherOrderButNoLossOrDuplicate() {
    Trace reference = drained(Trace.MEMORY_FULL, 1, 2);

    assertThat(IntendedDifference.explaining(reference, drained("", 2, 1), 1))
        .contains(IntendedDifference.DISPATCH_WITH_FULL_MEMORY);
    assertThat(IntendedDifference.explaining(reference, drained("", 2), 1)).isEmpty();
    assertThat(IntendedDifference.explaining(reference, drained("", 1, 2, 2), 1)).isEmpty();
    assertThat(IntendedDifference.explaining(drained("", 1, 2), drained("", 2, 1), 1)).isEmpty();
  }

  private static Trace drained(String earlierNote, int... messages) {
    return observed("drained queue://q.a #", earlierNote, messages);
  }

  private static Trace received(String earlierNote, int... messages) {
    return observed("client0 received topic://t.a #", earlierNote, messages);
  }

  private static Trace observed(String prefix, String earlierNote, int... messages) {
    Trace trace = noted(earlierNote);
    trace.beginStep();
    for (int message : messages) {
      trace.observe(prefix + message);
    }
    return trace;
  }

  private static Trace noted(String note) {
    Trace trace = new Trace();
    trace.beginStep();
    trace.note(note);
    return trace;
  }

  private static StoreSetup kahaDbWith(Fault fault) {
    AtomicBoolean armed = new AtomicBoolean(true);
    Predicate<Fault> strikes = kind -> kind == fault && armed.getAndSet(false);
    return (broker, settings) ->
        StoreSetup.installKahaDb(
            new ReferenceKahaDb() {
              @Override
              public MessageStore createQueueMessageStore(ActiveMQQueue queue) throws IOException {
                return new FaultyStore(super.createQueueMessageStore(queue), strikes);
              }
            },
            broker,
            settings);
  }

  /** The scenarios run without the cursor cache, so every send calls {@link #addMessage}. */
  private static final class FaultyStore extends ProxyMessageStore {
    private final Predicate<Fault> strikes;

    FaultyStore(MessageStore store, Predicate<Fault> strikes) {
      super(store);
      this.strikes = strikes;
    }

    @Override
    public void addMessage(ConnectionContext context, Message message) throws IOException {
      if (strikes.test(Fault.CHANGES_PRIORITY)) {
        message.setPriority((byte) (9 - message.getPriority()));
      }
      if (strikes.test(Fault.MARKS_REDELIVERED)) {
        message.incrementRedeliveryCounter();
      }
      if (!strikes.test(Fault.LOSES_MESSAGE)) {
        super.addMessage(context, message);
      }
    }

    @Override
    public void removeAsyncMessage(ConnectionContext context, MessageAck ack) throws IOException {
      if (!strikes.test(Fault.LOSES_ACK)) {
        super.removeAsyncMessage(context, ack);
      }
    }
  }
}
