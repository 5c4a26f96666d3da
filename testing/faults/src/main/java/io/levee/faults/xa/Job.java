package io.levee.faults.xa;

import io.levee.faults.history.Item;
import java.util.List;
import java.util.stream.LongStream;

/** What {@link ConsumerMain} does with an order, which follows from the order's number. */
record Job(long order) {

  static final String PRODUCER = "producer";

  /** The message of the exception that fails a poison job. */
  static final String POISON = "this order always fails";

  static List<Item> orders(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(number -> new Item(XaOrders.ORDERS, PRODUCER, number))
        .toList();
  }

  /** Whether it must end as a dead letter. */
  boolean isPoison() {
    return order % 101 == 7;
  }

  /** Whether it updates the shared row. An overrun would fail those that wait for the row. */
  boolean sharesRow() {
    return order % 2 == 0 && !overruns();
  }

  boolean failsOnce() {
    return marksForRollback() || throwsOnce() || retriesOnce();
  }

  boolean marksForRollback() {
    return order % 29 == 3;
  }

  boolean throwsOnce() {
    return order % 23 == 1;
  }

  boolean retriesOnce() {
    return order % 31 == 2;
  }

  /** Whether its first attempt may exceed the maximum run time. */
  boolean overruns() {
    return order % 997 == 40;
  }

  boolean outlastsLease() {
    return order % 499 == 30;
  }
}
