package io.levee.faults.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * The sends and receives of one commit.
 *
 * @param buffered whether it is confirmed without a sync, which only the embedded store can do
 */
record Transaction(List<Send> sends, List<Receive> receives, boolean buffered) {

  private static final String BUFFERED = "buffered ";

  Transaction(List<Send> sends, List<Receive> receives) {
    this(sends, receives, false);
  }

  record Send(String queue, int id, int size) {}

  /**
   * Consumes up to {@code count} messages.
   *
   * @param skip how many of the oldest messages stay; a broker's consumer ignores it
   */
  record Receive(String queue, int count, int skip) {}

  static Transaction parse(String text) {
    List<Send> sends = new ArrayList<>();
    List<Receive> receives = new ArrayList<>();
    for (String word : text.replace(BUFFERED, "").split(" ", -1)) {
      String[] fields = word.split(",", -1);
      int first = Integer.parseInt(fields[2]);
      int second = Integer.parseInt(fields[3]);
      if (fields[0].equals("send")) {
        sends.add(new Send(fields[1], first, second));
      } else {
        receives.add(new Receive(fields[1], first, second));
      }
    }
    return new Transaction(sends, receives, text.startsWith(BUFFERED));
  }

  String format() {
    StringJoiner words = new StringJoiner(" ", buffered ? BUFFERED : "", "");
    sends.forEach(each -> words.add("send," + each.queue + "," + each.id + "," + each.size));
    receives.forEach(
        each -> words.add("receive," + each.queue + "," + each.count + "," + each.skip));
    return words.toString();
  }
}
