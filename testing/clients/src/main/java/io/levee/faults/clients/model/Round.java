package io.levee.faults.clients.model;

/** One event under load. The rounds of a run are numbered from 1. */
public record Round(int number, Disruption event, long seed) {

  /** The number in the messages that warm the clients up, without an event. */
  public static final int WARM_UP = 0;
}
