package io.levee.conformance.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A broker configuration, its clients, and what they do. Any subset of the steps is valid. */
record Scenario(long seed, Set<Setting> settings, List<ClientSpec> clients, List<Step> steps) {

  /** A deviation from the broker's default configuration. */
  enum Setting {
    PRIORITIZED,
    NO_CACHE,
    SMALL_PAGES,
    LOW_MEMORY,
    VM_CURSOR,
    PERSIST_REDELIVERED,
    INACTIVE_DURABLES,
    INDIVIDUAL_DLQ,
    STORE_BEFORE_DISPATCH,
    TRANSACTED_FAN_OUT,
    SCHEDULER,
    TOPIC_LOG
  }

  enum AckMode {
    AUTO,
    DUPS_OK,
    CLIENT,
    INDIVIDUAL,
    TRANSACTED,
    XA
  }

  record ClientSpec(AckMode mode, boolean failover, boolean asyncSend, boolean compress) {}

  Scenario without(int from, int to) {
    List<Step> rest = new ArrayList<>(steps);
    rest.subList(from, to).clear();
    return new Scenario(seed, settings, clients, rest);
  }

  Scenario without(Setting setting) {
    Set<Setting> rest = new TreeSet<>(settings);
    rest.remove(setting);
    return new Scenario(seed, rest, clients, steps);
  }
}
