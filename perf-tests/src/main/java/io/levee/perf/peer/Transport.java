package io.levee.perf.peer;

/** How clients reach a broker. */
public enum Transport {
  /** Over loopback TCP, on a free port. */
  TCP,
  /** Without a network, in the broker's process. */
  VM
}
