package io.levee.faults.clients.model;

import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.history.Rule;
import java.util.List;

/**
 * Identifies a message. Its text is the message's whole body, which every protocol can carry, and
 * the name in the history of the transaction that sends it.
 *
 * @param trial counts the events of a series from 1
 * @param attempt tells the results of several handler runs for one order apart; otherwise 0
 */
public record Payload(Lane lane, int trial, Kind kind, int number, int attempt) {
  /** The trial that warms the clients up, without an event. */
  public static final int WARM_UP = 0;

  // In the history, messages with the same guarantee share a queue.
  private static final String EXACT = "exact";
  private static final String REPEATABLE = "repeatable";
  private static final String DELETABLE = "deletable";
  private static final String LEDGER = "ledger";

  /** What a message is for. */
  public enum Kind {
    /** Work for the lane's own handler. */
    ORDER,
    /** What the handler sends for the order of the same number. */
    RESULT,
    /** A plain send after the job for the order of the same number was rolled back. */
    REPORT,
    /** A message to the virtual topic. */
    NOTICE,
    /** A message that may be deleted with its queue. */
    SCRATCH
  }

  /** Reverses {@link #toString}. */
  public static Payload parse(String text) {
    String[] fields = text.split(":", 5);
    return new Payload(
        Lane.parse(fields[0]),
        Integer.parseInt(fields[1]),
        Kind.valueOf(fields[2]),
        Integer.parseInt(fields[3]),
        Integer.parseInt(fields[4]));
  }

  /** Reverses {@link #item} and {@link #row}. */
  public static Payload of(Item item) {
    return parse(item.producer());
  }

  /** Declares the guarantees of the queues that {@link #item} names. */
  public static void declareRules(History history) {
    history.declare(REPEATABLE, Rule.AT_LEAST_ONCE);
    history.declare(DELETABLE, Rule.AT_LEAST_ONCE);
    history.declare(DELETABLE, Rule.AT_MOST_ONCE);
  }

  /** Returns the message of another kind that belongs to the same job. */
  public Payload as(Kind other) {
    return new Payload(lane, trial, other, number, 0);
  }

  /** Returns what one handler run sends for this order. */
  public Payload result(int run) {
    return new Payload(lane, trial, Kind.RESULT, number, run);
  }

  /** Returns whether an XA transaction sends it, which also writes its {@link #row}. */
  public boolean isBooked() {
    return switch (kind) {
      case RESULT -> lane.isXa();
      case ORDER, NOTICE -> lane.stack() == Stack.RA_OUTBOUND;
      case REPORT, SCRATCH -> false;
    };
  }

  /** Returns the message as the history names it. Only XA promises that nothing is repeated. */
  public Item item() {
    boolean exact = isBooked() || (kind == Kind.ORDER && lane.isXa());
    return new Item(kind == Kind.SCRATCH ? DELETABLE : exact ? EXACT : REPEATABLE, toString(), 0);
  }

  /** Returns its record in the second resource. */
  public Item row() {
    return new Item(LEDGER, toString(), 0);
  }

  /** Returns what the transaction that sends it writes. */
  public List<Item> effects() {
    return isBooked() ? List.of(item(), row()) : List.of(item());
  }

  /** Returns where the message is sent. Every other result goes through the virtual topic. */
  public Address address() {
    boolean topicsOnly = lane.orders().topic();
    return switch (kind) {
      case ORDER -> lane.orders();
      case RESULT -> topicsOnly || number % 2 == 0 ? Address.EVENTS : Address.RESULTS;
      case REPORT -> Address.RESULTS;
      case NOTICE -> Address.EVENTS;
      case SCRATCH -> Address.SCRATCH;
    };
  }

  @Override
  public String toString() {
    return lane + ":" + trial + ":" + kind + ":" + number + ":" + attempt;
  }
}
