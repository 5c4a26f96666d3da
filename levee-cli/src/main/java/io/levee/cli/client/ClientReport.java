package io.levee.cli.client;

import io.levee.cli.console.Stopwatch;

/**
 * The result of {@code send} and {@code receive}.
 *
 * @param messages how many sends or acknowledgements the broker has confirmed
 * @param complete false if the command ends with an error or with fewer messages than requested
 */
record ClientReport(String destination, long messages, double seconds, boolean complete) {

  static ClientReport of(Target target, long messages, Stopwatch watch, boolean complete) {
    String destination = target.destination().getQualifiedName();
    return new ClientReport(destination, messages, watch.seconds(), complete);
  }
}
