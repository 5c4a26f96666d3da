package io.levee.faults.cluster.xa;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/**
 * One client of a round. It has queues and order numbers of its own.
 *
 * @param work what its transactions do
 * @param reconnect how it reaches the next leader
 * @param firstOrder the lowest of its order numbers
 */
record Role(Work work, Reconnect reconnect, long firstOrder) {

  /** One each for the transaction before the kill, the one at the kill, and the one after it. */
  private static final int ORDERS = 3;

  /** Every combination of work and reconnection. */
  static List<Role> inRound(int round) {
    List<Role> roles = new ArrayList<>();
    for (Reconnect reconnect : Reconnect.values()) {
      for (Work work : Work.values()) {
        roles.add(new Role(work, reconnect, round * 100L + roles.size() * 10L));
      }
    }
    return roles;
  }

  String name() {
    return (work + "-" + reconnect).toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String orderQueue() {
    return "orders." + name();
  }

  String bookingQueue() {
    return "bookings." + name();
  }

  List<Long> offeredOrders() {
    return LongStream.range(firstOrder, firstOrder + (work.receives() ? ORDERS : 0))
        .boxed()
        .toList();
  }

  boolean owns(long order) {
    return order >= firstOrder && order < firstOrder + ORDERS;
  }

  @Override
  public String toString() {
    return name();
  }
}
