package io.levee.faults.clients.model;

import java.util.List;
import java.util.stream.Stream;

/** One instance of a stack, with a fast or a slow handler and its own connections and orders. */
public record Lane(Stack stack, boolean slow) {

  /** Returns the fast and the slow lane of each stack. */
  public static List<Lane> of(List<Stack> stacks) {
    return stacks.stream()
        .flatMap(stack -> Stream.of(new Lane(stack, false), new Lane(stack, true)))
        .toList();
  }

  /** Reverses {@link #toString}. */
  public static Lane parse(String name) {
    for (Stack stack : Stack.values()) {
      if (name.startsWith(stack + ".")) {
        return new Lane(stack, name.endsWith(".slow"));
      }
    }
    throw new IllegalArgumentException("Not a lane: " + name);
  }

  /** Returns whether its jobs are XA transactions. */
  public boolean isXa() {
    return stack.transactions() == Stack.Transactions.XA;
  }

  /** Returns the destination that the lane consumes. MQTT has no queues. */
  public Address orders() {
    return new Address("orders." + this, stack == Stack.MQTT);
  }

  @Override
  public String toString() {
    return stack + (slow ? ".slow" : ".fast");
  }
}
