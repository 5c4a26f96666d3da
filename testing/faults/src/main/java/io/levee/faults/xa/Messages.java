package io.levee.faults.xa;

import java.io.IOException;
import java.util.OptionalLong;
import javax.transaction.xa.XAResource;

/** Levee in one of its two roles: the queues {@code orders} and {@code bookings}. */
interface Messages extends AutoCloseable {

  String NAME = "messages";
  String ORDERS = "orders";
  String BOOKINGS = "bookings";

  /** Stores the orders from 1 to {@code count}. */
  void offer(int count) throws Exception;

  /** A place of work for one thread. */
  Desk openDesk() throws Exception;

  /** For the coordinator's recovery. */
  XAResource recoveryResource() throws Exception;

  @Override
  void close() throws IOException;

  /** Where one thread takes orders and sends bookings, in distributed transactions. */
  interface Desk {

    XAResource resource();

    /** Takes an order that is offered, or none when there is none left. */
    OptionalLong takeOrder() throws Exception;

    /** Sends a booking. */
    void book(Body booking) throws Exception;

    /** The transaction was rolled back: its order is offered again. */
    void rolledBack();
  }
}
