package io.levee.activemq.host;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.scheduler.SchedulerBroker;

/**
 * The methods that a store quota looks for on the stack, because a {@code StoreUsage} is not told
 * who sends. The answers are right only if {@link #requireAll} succeeds.
 */
public final class QuotaCallers {

  private static final MemberLookup LOOKUP = new MemberLookup();

  private static final Set<String> EXEMPT =
      Set.of(
          frame(Queue.class, "iterate"),
          frame(Topic.class, "iterate"),
          frame(Queue.class, "moveMessageTo"),
          frame(SchedulerBroker.class, "scheduledJob"));

  private QuotaCallers() {}

  /** Throws unless the ActiveMQ on the class path has every method. */
  public static void requireAll() throws IOException {
    LOOKUP.requireAll();
  }

  /**
   * Whether a quota must never hold back the caller. A destination runs the sends that its memory
   * limit has postponed on its dispatch thread, and a move pauses the target's dispatch, so no
   * consumer could make room for either. A move also adds nothing to the store. The scheduler drops
   * a job that fails, unless the job is in our store.
   */
  public static boolean isExempt() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .anyMatch(EXEMPT::contains));
  }

  /** A frame matches by its name, so a method with any parameters will do. */
  private static String frame(Class<?> owner, String name) {
    if (Stream.of(owner.getDeclaredMethods()).noneMatch(each -> each.getName().equals(name))) {
      LOOKUP.method(owner, name); // records it as missing
    }
    return owner.getName() + "." + name;
  }
}
