package io.levee.faults.history;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends and acknowledgements that must take effect together: a transaction, or one plain call.
 *
 * @param outcome {@code COMMITTED}, {@code ROLLED_BACK}, or else {@code UNKNOWN}
 * @param ended the time of its newest entry
 */
public record Operation(
    String id,
    String client,
    List<Item> sends,
    List<Item> receives,
    Event outcome,
    Instant began,
    Instant ended) {

  static Operation begin(Entry first) {
    return new Operation(
        first.subject(),
        first.client(),
        List.of(),
        List.of(),
        Event.UNKNOWN,
        first.time(),
        first.time());
  }

  Operation with(Entry entry) {
    return switch (entry.event()) {
      case SEND ->
          new Operation(id, client, add(sends, entry), receives, outcome, began, entry.time());
      case RECEIVE ->
          new Operation(id, client, sends, add(receives, entry), outcome, began, entry.time());
      default -> new Operation(id, client, sends, receives, entry.event(), began, entry.time());
    };
  }

  private static List<Item> add(List<Item> items, Entry entry) {
    return Stream.concat(items.stream(), entry.items().stream()).toList();
  }

  public boolean isCommitted() {
    return outcome == Event.COMMITTED;
  }

  public boolean isRolledBack() {
    return outcome == Event.ROLLED_BACK;
  }
}
