package io.levee.cli.edit;

import io.levee.cli.message.FoundMessage;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The messages and jobs of a plan, in a sparse bitmap of their numbers. A store gives no number
 * twice, so nothing that arrives after the plan is in it.
 */
final class PlannedMessages {

  private static final int PAGE_BITS = 12;

  /** {@code destinationId} is 0 for jobs, which are numbered apart from any destination. */
  private record Page(int destinationId, long index) {}

  private record Slot(Page page, int bit) {
    static Slot of(int destinationId, long number) {
      return new Slot(
          new Page(destinationId, number >>> PAGE_BITS), (int) number & ((1 << PAGE_BITS) - 1));
    }
  }

  private final Map<Page, BitSet> pages = new HashMap<>();

  void add(FoundMessage message) {
    Slot slot = slot(message);
    pages.computeIfAbsent(slot.page(), any -> new BitSet()).set(slot.bit());
  }

  boolean contains(FoundMessage message) {
    Slot slot = slot(message);
    BitSet page = pages.get(slot.page());
    return page != null && page.get(slot.bit());
  }

  private static Slot slot(FoundMessage message) {
    Position at = message.stored().map(StoredMessage::position).orElse(null);
    return at == null
        ? Slot.of(0, message.position().number())
        : Slot.of(at.destinationId(), at.sequence());
  }
}
