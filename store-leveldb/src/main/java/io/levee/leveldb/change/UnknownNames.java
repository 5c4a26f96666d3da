package io.levee.leveldb.change;

import io.levee.store.Destination;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * The refusals for a destination or log topic that does not exist. If the name belongs to the other
 * kind, they explain the difference.
 */
public final class UnknownNames {

  private static final String DIFFERENCE =
      " A JMS topic keeps a message until its subscriptions have settled it, and is used with"
          + " Destination.topic, enqueue and subscriptions(). A log topic keeps messages by"
          + " retention for readers and groups, and is used with topics() and append.";

  private UnknownNames() {}

  /** For {@code destination}, which is not declared. */
  public static StoreException destination(Destination destination, boolean isLogTopic) {
    String problem = destination + " is not declared.";
    String advice;
    if (!isLogTopic) {
      advice = " Declare it first.";
    } else if (destination.kind() == Destination.Kind.TOPIC) {
      advice = " " + destination.name() + " is a log topic, not a JMS topic." + DIFFERENCE;
    } else {
      advice = " " + destination.name() + " is a log topic. Use topics() and append for it.";
    }
    return new StoreException(Code.UNKNOWN_DESTINATION, problem + advice);
  }

  /** For the log topic {@code name}, which does not exist. */
  public static StoreException logTopic(String name, Predicate<Destination> isDeclared) {
    String advice = " Create it first.";
    if (isDestinationName(name)) {
      if (isDeclared.test(Destination.topic(name))) {
        advice = " " + name + " is a JMS topic, not a log topic." + DIFFERENCE;
      } else if (isDeclared.test(Destination.queue(name))) {
        advice = " " + name + " is a queue, not a log topic.";
      }
    }
    return new StoreException(Code.NOT_A_TOPIC, "Log topic " + name + " does not exist." + advice);
  }

  private static boolean isDestinationName(String name) {
    return !name.isEmpty() && StandardCharsets.UTF_8.newEncoder().canEncode(name);
  }
}
