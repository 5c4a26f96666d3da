package io.levee.faults.swarm;

/**
 * A message as a child JVM read or consumed it.
 *
 * @param id the number in its marker, or -1 if it has none
 * @param digest see {@link Bodies#digest}
 */
record Seen(String queue, int id, long digest) {

  static Seen parse(String text) {
    String[] fields = text.split(",", 3);
    return new Seen(fields[2], Integer.parseInt(fields[0]), Long.parseLong(fields[1]));
  }

  String format() {
    return id + "," + digest + "," + queue;
  }
}
