package io.levee.faults.clients.model;

/**
 * What the campaign tells all workers about the current trial.
 *
 * @param hold whether slow handlers wait in the middle of their work, so that they outlast a
 *     reconnect on any machine
 */
public record Phase(int trial, long seed, Load load, boolean hold) {

  /** How much the lanes send. */
  public enum Load {
    /** Keeps the slow handlers busy. */
    STEADY,
    /** Also keeps the fast ones busy, so that the event meets their commits. */
    BURST,
    /** One more order, and then nothing. */
    FINISH
  }

  public static Phase parse(String text) {
    String[] fields = text.split(" ", 4);
    return new Phase(
        Integer.parseInt(fields[0]),
        Long.parseLong(fields[1]),
        Load.valueOf(fields[2]),
        Boolean.parseBoolean(fields[3]));
  }

  @Override
  public String toString() {
    return trial + " " + seed + " " + load + " " + hold;
  }
}
