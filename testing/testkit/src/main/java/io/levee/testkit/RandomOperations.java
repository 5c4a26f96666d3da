package io.levee.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueue;
import io.levee.testkit.generator.RandomLogs;
import io.levee.testkit.generator.RandomPlaces;
import io.levee.testkit.generator.RandomStep;
import io.levee.testkit.generator.RandomSteps;
import io.levee.testkit.generator.RandomTransactions;
import io.levee.testkit.generator.RandomVocabulary;
import io.levee.testkit.model.ModelStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies the same random operations to a store and to the {@link ModelStore}, and compares their
 * results and contents.
 *
 * <p>It also reopens the store, fails writes and cuts the power. After a failed write, the store
 * must match the model before or after that operation. After a power cut, it must match a state of
 * the model since the last durable operation.
 *
 * <p>The seed determines the operations. A failure reports the seed and the last operations.
 */
public final class RandomOperations {

  private static final int COMPARED_EVERY = 25;
  private static final int REOPENED_ONE_IN = 60;
  private static final int FAILED_ONE_IN = 20;
  private static final int TIME_PASSES_ONE_IN = 8;

  /** For as long as that nothing expires. */
  private static final int MOST_MILLIS = 900;

  private static final int SHOWN_STEPS = 40;

  /** A housekeeper is that near. */
  private static final Duration SOON = Duration.ofMillis(10);

  /** Why a step is refused for as long as a branch is in doubt, in the store and in the model. */
  private static final Set<Code> IN_THE_WAY = Set.of(Code.MESSAGE_HELD, Code.BRANCH_IN_DOUBT);

  private final CrashableFixture fixture;
  private final long seed;
  private final Random random;
  private final ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));
  private final RandomTransactions transactions;
  private final RandomSteps steps;
  private final Deque<String> done = new ArrayDeque<>();

  /** What the store may hold after a power cut, the earliest first; not what it holds now. */
  private final List<ModelStore> notDurable = new ArrayList<>();

  /** The store's number for each destination of the model, also of those that were removed. */
  private final Map<Integer, Integer> storeIds = new HashMap<>();

  private MessageStore store;
  private ModelStore model;
  private boolean mayFail;
  private int passedMillis;

  /** Creates a run with the given {@code seed} for the store that {@code fixture} opens. */
  public RandomOperations(CrashableFixture fixture, long seed) {
    this.fixture = fixture;
    this.seed = seed;
    this.random = new Random(seed);
    this.model = new ModelStore(fixture.limits(), clock);
    RandomPlaces places = new RandomPlaces(random, () -> model);
    RandomLogs logs = new RandomLogs(random, clock);
    this.transactions =
        new RandomTransactions(random, places, logs, fixture.limits(), clock.millis());
    this.steps = new RandomSteps(random, places, transactions, logs);
  }

  /** Runs {@code count} operations. A failure says how to repeat the run. */
  public void run(int count) {
    store = fixture.open(clock);
    try {
      steps.first().forEach(this::step);
      for (int i = 1; i <= count; i++) {
        step(steps.next(model.destinations()));
        disturb();
        if (i % COMPARED_EVERY == 0) {
          compare();
        }
      }
      reopen("closed");
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(report(count), e);
    } finally {
      store.close();
    }
  }

  private void step(RandomStep step) {
    ModelStore before = model.reopened();
    boolean fails = random.nextInt(FAILED_ONE_IN) == 0;
    if (fails) {
      mayFail = true;
      fixture.failNextWrite(random.nextBoolean());
    }
    Optional<String> result = resultOfStore(step);
    if (fails) {
      fixture.failNoWrite();
    }
    String expected = resultOf(step, model, position -> position);
    note(step.text() + " → " + result.orElse("failed") + (fails ? " (armed)" : ""));
    if (result.isPresent()) {
      assertThat(result.get()).as(step.text()).isEqualTo(expected);
      remember(step, expected, before);
      learnIds();
      if (step.unfinished() || isCompacting()) {
        compare();
      }
    } else {
      notDurable.add(before);
      recover(List.of(before, model.reopened()), "failed");
    }
  }

  /** What the store answers, or nothing when it failed as it was made to. */
  private Optional<String> resultOfStore(RandomStep step) {
    try {
      return Optional.of(resultOf(step, store, this::placeInStore));
    } catch (StoreException e) {
      if (e.code() == Code.STORE_FAILED && mayFail) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static String resultOf(RandomStep step, MessageStore of, UnaryOperator<Position> places) {
    try {
      return step.action().on(of, places);
    } catch (StoreException e) {
      if (e.category() == Category.REFUSED || IN_THE_WAY.contains(e.code())) {
        return RandomStep.REFUSED + e.code();
      }
      throw e;
    }
  }

  private void remember(RandomStep step, String result, ModelStore before) {
    if (step.durable().test(result)) {
      notDurable.clear();
    } else {
      notDurable.add(before);
    }
  }

  private void disturb() {
    if (passedMillis < MOST_MILLIS && random.nextInt(TIME_PASSES_ONE_IN) == 0) {
      int millis = 1 + random.nextInt(5);
      passedMillis += millis;
      clock.advance(Duration.ofMillis(millis));
      steps.afterTimePassed().forEach(this::step);
    }
    if (random.nextInt(REOPENED_ONE_IN) == 0) {
      if (random.nextBoolean()) {
        cutPower();
      } else {
        reopen("closed");
      }
    }
  }

  private void cutPower() {
    if (fixture.cutPower()) {
      mayFail = true;
      List<ModelStore> possible = new ArrayList<>(notDurable);
      possible.add(model.reopened());
      recover(possible, "without power");
      notDurable.clear();
    }
  }

  private void reopen(String how) {
    recover(List.of(model.reopened()), how);
  }

  /** Opens the store again and goes on with that of the possible states which it holds. */
  private void recover(List<ModelStore> possible, String how) {
    note("reopened, " + how);
    try {
      store.close();
    } catch (StoreException e) {
      if (e.code() != Code.STORE_FAILED || !mayFail) { // the last sync met an injected fault
        throw e;
      }
    }
    assertThat(fixture.check()).as("what the check of the closed store finds").isEmpty();
    mayFail = false;
    store = fixture.open(clock);
    Map<String, ModelStore> byText = new LinkedHashMap<>();
    for (ModelStore each : possible) {
      try (ModelStore copy = each.reopened()) {
        byText.put(available(copy) + text(copy), each);
      }
    }
    String available = available(store);
    if (!byText.containsKey(available + text(store))) {
      await()
          .pollInterval(SOON)
          .untilAsserted(() -> assertIsOneOf(available + text(store), byText.keySet()));
    }
    model.close();
    model = byText.get(available + text(store)).reopened();
    appendDue(model);
    learnIds();
  }

  /**
   * Lists the messages that a store without leases delivers now, and releases them. Nothing else
   * shows whether a message waits for a retry.
   */
  private static String available(MessageStore of) {
    appendDue(of);
    StringBuilder text = new StringBuilder();
    for (DestinationInfo info : of.destinations()) {
      if (info.destination().kind() == Destination.Kind.QUEUE) {
        WorkQueue queue = of.workQueue(info.destination());
        List<QueueDelivery> deliveries =
            Stream.generate(() -> queue.receive(0))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
        text.append("available in ").append(info.destination()).append(':');
        for (QueueDelivery delivery : deliveries) {
          text.append(' ').append(delivery.position().sequence());
          assertThat(queue.release(delivery, 0)).as("release of %s", delivery).isTrue();
        }
        text.append('\n');
      }
    }
    return text.toString();
  }

  /** A commit appends the jobs that are due, so that no comparison races with the housekeeper. */
  private static void appendDue(MessageStore to) {
    to.begin().commit(CommitDurability.BUFFERED);
  }

  private static void assertIsOneOf(String held, Set<String> texts) {
    if (!texts.contains(held)) {
      assertSame(held, closest(held, texts));
    }
  }

  /** The text that has the most lines in common with {@code held}: the one to read beside it. */
  private static String closest(String held, Set<String> texts) {
    return texts.stream()
        .min(Comparator.comparingInt(text -> added(held, text).size() + added(text, held).size()))
        .orElseThrow();
  }

  /** The lines of {@code text} that {@code other} does not have. */
  private static Set<String> added(String text, String other) {
    Set<String> added = new LinkedHashSet<>(text.lines().toList());
    other.lines().forEach(added::remove);
    return added;
  }

  /** What a topic holds is not what it will hold when the housekeeper has been there. */
  private boolean isCompacting() {
    try {
      return !logs(store).equals(logs(model));
    } catch (StoreException e) {
      return true; // a comparison sees to it
    }
  }

  private static List<List<Object>> logs(MessageStore of) {
    return of.topics().list().stream()
        .map(log -> List.<Object>of(log.name(), log.first(), log.count(), log.bytes()))
        .toList();
  }

  private void compare() {
    try {
      appendDue(model);
      appendDue(store);
      String expected = text(model);
      if (!text(store).equals(expected)) {
        await().pollInterval(SOON).untilAsserted(() -> assertSame(text(store), expected));
      }
    } catch (StoreException e) {
      if (e.code() != Code.STORE_FAILED || !mayFail) {
        throw e;
      }
      reopen("failed between steps");
    }
  }

  /** Fails with the lines that differ, and only when there are none with the whole. */
  private static void assertSame(String held, String expected) {
    assertThat(String.join("\n", added(held, expected)))
        .isEqualTo(String.join("\n", added(expected, held)));
    assertThat(held).isEqualTo(expected);
  }

  /** Everything that a store holds, and what it answers to some questions beside. */
  private String text(MessageStore described) {
    StringBuilder text = new StringBuilder(StoreText.describe(described));
    for (MessageIdentity identity : RandomVocabulary.identities()) {
      text.append(identity).append(" lies at ");
      text.append(described.locate(identity).size()).append(" places\n");
    }
    for (Bytes producer : RandomVocabulary.PRODUCERS) {
      text.append(producer).append(" ends with ");
      text.append(described.lastProducerSequence(producer)).append('\n');
    }
    long nowMillis = clock.millis() + 1_000_000;
    text.append("expired ");
    for (Position position : described.expired(nowMillis, 1000)) {
      // Housekeeping may have removed it since. The texts then differ, and are compared again.
      text.append(described.read(position).map(StoredMessage::expiresAtMillis).orElse(-1L));
      text.append(' ');
    }
    return text.append('\n').toString();
  }

  private Position placeInStore(Position ofModel) {
    int unknown = Integer.MAX_VALUE - ofModel.destinationId();
    int id = storeIds.getOrDefault(ofModel.destinationId(), unknown);
    return new Position(id, ofModel.lane(), ofModel.sequence());
  }

  private void learnIds() {
    for (DestinationInfo info : model.destinations()) {
      if (!storeIds.containsKey(info.id())) {
        store.find(info.destination()).ifPresent(found -> storeIds.put(info.id(), found.id()));
      }
    }
  }

  private void note(String line) {
    done.addLast(line);
    if (done.size() > SHOWN_STEPS) {
      done.removeFirst();
    }
  }

  private String report(int count) {
    return "random operations fail; again with "
        + Seeds.replay(seed, count)
        + "\nthe last steps:\n"
        + done.stream().map(line -> "  " + line + "\n").collect(Collectors.joining());
  }
}
