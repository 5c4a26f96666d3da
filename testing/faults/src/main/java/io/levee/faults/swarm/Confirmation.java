package io.levee.faults.swarm;

import java.util.List;

/**
 * A child JVM's answer to a commit.
 *
 * @param commit the commit's number, or 0 if the front end does not tell it
 * @param jmsIds those of the sends, if they have any
 */
record Confirmation(long beganMillis, long endedMillis, long commit, List<String> jmsIds) {

  static Confirmation parse(List<String> words) {
    return new Confirmation(
        Long.parseLong(words.get(0)),
        Long.parseLong(words.get(1)),
        Long.parseLong(words.get(2)),
        words.subList(3, words.size()));
  }

  String format() {
    return (beganMillis + " " + endedMillis + " " + commit + " " + String.join(" ", jmsIds))
        .strip();
  }
}
