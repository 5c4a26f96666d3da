package io.levee.faults.clients;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Round;
import io.levee.faults.clients.model.Stack;
import java.util.ArrayList;
import java.util.List;

/**
 * The parameters of the matrix. The header of {@code scripts/client-matrix} explains them.
 *
 * @param leveeClassPath the class path of Levee's brokers
 */
record Settings(
    List<Stack> stacks, List<Disruption> events, long firstSeed, int seeds, String leveeClassPath) {

  /** Returns the rounds with a change of leader, or else all others. They need other brokers. */
  List<Round> rounds(boolean leader) {
    List<Round> rounds = new ArrayList<>();
    for (int i = 0; i < seeds; i++) {
      for (Disruption event : events) {
        if ((event == Disruption.LEADER) == leader) {
          rounds.add(new Round(rounds.size() + 1, event, firstSeed + i));
        }
      }
    }
    return rounds;
  }
}
