package io.levee.faults.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** The sends and receives of one commit. */
record Transaction(List<Send> sends, List<Receive> receives) {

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
    for (String word : text.split(" ", -1)) {
      String[] fields = word.split(",", -1);
      int first = Integer.parseInt(fields[2]);
      int second = Integer.parseInt(fields[3]);
      if (fields[0].equals("send")) {
        sends.add(new Send(fields[1], first, second));
      } else {
        receives.add(new Receive(fields[1], first, second));
      }
    }
    return new Transaction(sends, receives);
  }

  String format() {
    StringJoiner words = new StringJoiner(" ");
    sends.forEach(each -> words.add("send," + each.queue + "," + each.id + "," + each.size));
    receives.forEach(
        each -> words.add("receive," + each.queue + "," + each.count + "," + each.skip));
    return words.toString();
  }
}
