package io.levee.spring.store;

import io.levee.store.PlainText;
import io.levee.store.Spelling;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of each queue whose due jobs nothing takes, as after a typing error. An enqueue cannot
 * refuse them: their listener may be deployed later, or the store's API may take them.
 */
final class UnheardQueues {

  private static final Logger LOG = LoggerFactory.getLogger(UnheardQueues.class);
  private static final int TICKS_PER_LOOK = 4;

  private final ApplicationDatabase database;
  private final JobRowTable table;
  private final Membership membership;
  private final Set<String> reported = new HashSet<>();

  /** By queue, each owner's first due job at the last look. */
  private Map<String, Set<String>> waiting = new HashMap<>();

  private long ticks;

  UnheardQueues(ApplicationDatabase database, JobRowTable table, Membership membership) {
    this.database = database;
    this.table = table;
    this.membership = membership;
  }

  void tick() {
    Set<String> declared = membership.declaredQueues();
    waiting.keySet().removeAll(declared);
    if (++ticks % TICKS_PER_LOOK != 0) {
      return;
    }
    Map<String, Set<String>> before = waiting;
    waiting =
        database.transact(() ->
            table.queues().stream()
                .filter(queue -> !declared.contains(queue) && !reported.contains(queue))
                .collect(Collectors.toMap(queue -> queue, this::firstDue)));
    waiting.forEach((queue, jobs) -> {
      if (!Collections.disjoint(jobs, before.getOrDefault(queue, Set.of()))) {
        reported.add(queue);
        warn(queue, declared);
      }
    });
  }

  private Set<String> firstDue(String queue) {
    return table.ownersExcept(queue, Set.of()).stream()
        .flatMap(owner -> table.firstDue(queue, owner, System.currentTimeMillis()).stream())
        .collect(Collectors.toSet());
  }

  private static void warn(String queue, Set<String> declared) {
    LOG.warn(
        "No running instance has a listener for the queue '{}', and its jobs are due.{} They wait"
            + " until you deploy a @QueueListener for it. If the name is wrong, correct it in the"
            + " code, and move the jobs with 'levee move', or without their instance in the column"
            + " queue of levee_jobs. They lose their keys.",
        PlainText.of(queue),
        Spelling.nearest(queue, List.copyOf(declared))
            .map(name -> " Did you mean '" + PlainText.of(name) + "'?")
            .orElse(""));
  }
}
