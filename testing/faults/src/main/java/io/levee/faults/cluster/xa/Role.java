package io.levee.faults.cluster.xa;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * One client of a round. It has queues and order numbers of its own.
 *
 * @param number its place in the round
 * @param point where it loses the leader
 * @param work what its transactions do
 * @param reconnect how it reaches the next leader
 * @param firstOrder the lowest of its order numbers
 */
record Role(int number, KillPoint point, Work work, Reconnect reconnect, long firstOrder) {

  /** One each for the transaction before the kill, the one at the kill, and the one after it. */
  private static final int ORDERS = 3;

  private static final long ORDERS_PER_ROUND = 1_000;

  /** Every combination of point, work and reconnection. */
  static List<Role> inRound(int round, List<KillPoint> points) {
    List<Role> roles = new ArrayList<>();
    for (KillPoint point : points) {
      for (Reconnect reconnect : Reconnect.values()) {
        for (Work work : Work.values()) {
          long firstOrder = round * ORDERS_PER_ROUND + (long) roles.size() * ORDERS;
          roles.add(new Role(roles.size(), point, work, reconnect, firstOrder));
        }
      }
    }
    return roles;
  }

  String name() {
    return "client-" + number;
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
    return "%s (%s; %s, %s)".formatted(name(), point, work, reconnect);
  }
}
