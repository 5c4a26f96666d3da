package io.levee.faults.clients.model;

/** Identifies a message. Its text is the message's whole body, which every protocol can carry. */
public record Item(Lane lane, int round, Kind kind, int number) {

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
  public static Item parse(String text) {
    String[] fields = text.split(":", 4);
    return new Item(
        Lane.parse(fields[0]),
        Integer.parseInt(fields[1]),
        Kind.valueOf(fields[2]),
        Integer.parseInt(fields[3]));
  }

  /** Returns the message of another kind that belongs to the same job. */
  public Item as(Kind other) {
    return new Item(lane, round, other, number);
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
    return lane + ":" + round + ":" + kind + ":" + number;
  }
}
