package io.levee.activemq.queue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * How far one selector has read the messages of one priority. Up to that sequence, each message is
 * rejected, has left the backlog, or belongs to a deferred group. Such a group has a sequence of
 * its own, from which it continues when a consumer can take it. So a group keeps its order, however
 * its owner changes.
 */
final class ScanProgress {

  /** A selector that has examined this many messages in vain is no longer finding any. */
  static final int NEAR = 1_000;

  private static final int MAX_DEFERRED = 4_096;

  private final Map<String, Long> deferred = new HashMap<>();
  private final Set<String> resumed = new HashSet<>();
  private long after;
  private int misses;

  ScanProgress(boolean finding) {
    misses = finding ? 0 : NEAR;
  }

  boolean isFinding() {
    return misses < NEAR;
  }

  void found() {
    misses = 0;
  }

  /** Resumes the groups that are {@code available}, and returns the sequence to read after. */
  long begin(Predicate<String> available) {
    resumed.clear();
    if (deferred.isEmpty()) {
      return after;
    }
    deferred.keySet().stream().filter(available).forEach(resumed::add);
    return resumed.stream().mapToLong(deferred::get).reduce(after, Math::min);
  }

  /** Whether this read has to examine a message. {@code group} may be null. */
  boolean examines(long sequence, String group) {
    Long own = group == null ? null : deferred.get(group);
    misses = Math.min(NEAR, misses + 1);
    return own == null ? sequence > after : sequence > own && resumed.contains(group);
  }

  /** Makes the next read examine {@code sequence} again. */
  void rewind(long sequence) {
    after = Math.min(after, sequence - 1);
    deferred.replaceAll((_, own) -> Math.min(own, sequence - 1));
  }

  boolean defers(String group) {
    return deferred.containsKey(group);
  }

  /** Leaves a group's messages from {@code sequence} on to a later read. False if too many wait. */
  boolean defer(String group, long sequence) {
    if (deferred.size() >= MAX_DEFERRED && !deferred.containsKey(group)) {
      return false;
    }
    deferred.put(group, sequence - 1);
    resumed.remove(group);
    return true;
  }

  /** Records that the read has examined all it needs up to {@code reached}. */
  void end(long reached) {
    if (reached >= after) {
      resumed.forEach(deferred::remove);
      after = reached;
    } else {
      resumed.forEach(group -> deferred.merge(group, reached, Math::max));
    }
    resumed.clear();
  }

  int deferredGroups() {
    return deferred.size();
  }
}
