package io.levee.faults.cluster.xa;

/** What a transaction does on the broker: it receives an order, sends a booking, or both. */
enum Work {
  SEND,
  RECEIVE,
  RECEIVE_AND_SEND;

  boolean receives() {
    return this != SEND;
  }

  boolean sends() {
    return this != RECEIVE;
  }
}
