package io.levee.faults.cluster.exactlyonce.journal;

/**
 * One line of the journal.
 *
 * @param time the time of day, as in the logs
 * @param source the session or process that wrote it
 * @param transaction the name of the transaction in Narayana's log, or {@link #NO_TRANSACTION}
 * @param event what happened
 * @param detail free text on one line
 */
public record Entry(String time, String source, String transaction, Event event, String detail) {

  /** Stands for the transaction of an entry that has none. */
  public static final String NO_TRANSACTION = "-";

  /** Reverses {@link #toString}. */
  public static Entry parse(String line) {
    String[] fields = line.split(" ", 5);
    return new Entry(fields[0], fields[1], fields[2], Event.valueOf(fields[3]), fields[4]);
  }

  @Override
  public String toString() {
    return String.join(" ", time, source, transaction, event.name(), detail);
  }
}
