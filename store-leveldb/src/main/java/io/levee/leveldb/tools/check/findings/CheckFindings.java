package io.levee.leveldb.tools.check.findings;

import io.levee.leveldb.damage.RecordNames;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The faults that a check has found, and the key families that are damaged. */
public final class CheckFindings {

  private static final int MAX_FAULTS = 100;

  /** The families that all comparisons rely on. Damage in them would cause false findings. */
  private static final Set<KeyFamily> ROOTS =
      EnumSet.of(
          KeyFamily.STORE,
          KeyFamily.DESTINATION,
          KeyFamily.COUNTERS,
          KeyFamily.SUBSCRIPTION,
          KeyFamily.SETTLED);

  /** An argument of a finding that is looked up when the finding is printed. */
  public interface Name {
    String in(RecordNames names);
  }

  private record Fault(String format, List<Object> arguments) {}

  private final List<Fault> faults = new ArrayList<>();
  private final Set<Bytes> namedKeys;
  private final Set<KeyFamily> damaged;

  public CheckFindings() {
    this(EnumSet.noneOf(KeyFamily.class), new HashSet<>());
  }

  private CheckFindings(Set<KeyFamily> damaged, Set<Bytes> namedKeys) {
    this.namedKeys = namedKeys;
    this.damaged = damaged;
  }

  /** An empty list of faults that shares this one's damaged families, present and future. */
  public CheckFindings withSameDamage() {
    return new CheckFindings(damaged, namedKeys);
  }

  /**
   * Adds a fault, unless there are {@link #MAX_FAULTS} already. An argument that is a key, a {@link
   * Position} or a {@link Name} is printed as the name of what it refers to.
   */
  public void add(String format, Object... arguments) {
    if (!isFull()) {
      List<Object> values =
          Stream.of(arguments)
              .map(each -> each instanceof Position at ? Keys.entry(at) : each)
              .toList();
      faults.add(new Fault(format, values));
      for (Object value : values) {
        if (value instanceof byte[] key) {
          namedKeys.add(Bytes.wrap(key));
        }
      }
    }
  }

  public void addAll(CheckFindings other) {
    other.faults.stream().limit(MAX_FAULTS - faults.size()).forEach(faults::add);
  }

  /** Whether a fault names the record under {@code key}. */
  public boolean isNamed(byte[] key) {
    return namedKeys.contains(Bytes.wrap(key));
  }

  public static Name destinationName(int id) {
    return names -> names.destination(id);
  }

  public static Name laneName(int id, int lane) {
    return names -> names.lane(id, lane);
  }

  public static Name topicName(int id) {
    return names -> names.logTopic(id);
  }

  public static Name collectionName(int id) {
    return names -> names.collection(id);
  }

  public static Name subscriptionName(int topicId, int id) {
    return names -> names.subscription(topicId, id);
  }

  /** Names a record without its message id, which would suggest that the message is damaged. */
  public static Name keyWithoutId(byte[] key) {
    return names -> names.locate(key);
  }

  /** Notes that records of {@code family} are damaged or lost. */
  public void noteDamaged(KeyFamily family) {
    damaged.add(family);
  }

  /** Whether records of {@code family} are damaged or lost. */
  public boolean isDamaged(KeyFamily family) {
    return damaged.contains(family);
  }

  /** Whether the families that all comparisons rely on are intact. */
  public boolean canCompare() {
    return Collections.disjoint(damaged, ROOTS);
  }

  public boolean isFull() {
    return faults.size() >= MAX_FAULTS;
  }

  /** Returns the faults as sentences. Names are looked up only now, in one pass over the store. */
  public List<String> describe(RecordNames names) {
    names.prefetch(namedKeys.stream().map(Bytes::toArray).toList());
    return faults.stream()
        .map(fault ->
            String.format(
                Locale.ROOT,
                fault.format(),
                fault.arguments().stream().map(each -> text(each, names)).toArray()))
        .toList();
  }

  private static Object text(Object argument, RecordNames names) {
    if (argument instanceof byte[] key) {
      return names.describe(key);
    }
    return argument instanceof Name name ? name.in(names) : argument;
  }
}
