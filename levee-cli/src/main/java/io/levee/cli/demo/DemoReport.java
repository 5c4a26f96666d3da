package io.levee.cli.demo;

import io.levee.cli.console.Plural;
import java.io.PrintWriter;
import java.util.List;

/**
 * The result of the demo.
 *
 * @param receivedInDoubt consumed in commits whose reply was lost; part of {@code received}
 * @param faults what the final check of the stores found
 * @param messagesLeft the most in any store
 * @param diskBytes the sum over all stores
 */
record DemoReport(
    long sent,
    long received,
    long receivedInDoubt,
    long lost,
    long duplicated,
    List<String> faults,
    long messagesLeft,
    long diskBytes,
    int replicas) {

  boolean passed() {
    return lost == 0 && duplicated == 0 && faults.isEmpty() && messagesLeft == 0;
  }

  void print(PrintWriter out) {
    out.printf("consumed in commits whose reply was lost: %,d%n", receivedInDoubt);
    faults.forEach(out::println);
    out.printf(
        "%s checked: %s, %s left, %,d bytes on disk%n",
        replicas == 1 ? "store" : replicas + " stores",
        Plural.of(faults.size(), "fault"),
        Plural.of(messagesLeft, "message"),
        diskBytes);
    out.printf("sent=%d received=%d lost=%d duplicated=%d%n", sent, received, lost, duplicated);
  }
}
