package io.levee.conformance.agent;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.asm.Advice.AssignReturned;
import net.bytebuddy.dynamic.DynamicType;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * Makes the classes of a broker ask {@link StandIns} for their store, while they are loaded. The
 * methods below are copied into those of the broker.
 */
public final class StoreAgent {

  private static final Advice.WithCustomMapping ADVICE =
      Advice.withCustomMapping().with(new AssignReturned.Factory());

  private StoreAgent() {}

  /** Called by the virtual machine before the test, with a {@link StoreChoice} as text. */
  public static void premain(String choice, Instrumentation instrumentation) {
    AgentBuilder agent = new AgentBuilder.Default().disableClassFormatChanges();
    agent = advise(agent, "org.apache.activemq.broker.BrokerService", StoreAgent::broker);
    agent =
        advise(
            agent,
            "org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter",
            StoreAgent::originalAdapter);
    agent =
        advise(agent, "org.apache.activemq.store.kahadb.KahaDBStore", StoreAgent::originalStore);
    agent = advise(agent, "io.levee.activemq.LeveePersistenceAdapter", StoreAgent::ourAdapter);
    agent.installOn(instrumentation);
    // Last, because linking that class loads the adapters, and a loaded class gets no advice.
    StandIns.choose(StoreChoice.parse(choice));
  }

  private interface Change {
    DynamicType.Builder<?> of(DynamicType.Builder<?> type);
  }

  private static AgentBuilder advise(AgentBuilder agent, String type, Change change) {
    return agent
        .type(named(type))
        .transform((builder, described, loader, module, domain) -> change.of(builder));
  }

  private static DynamicType.Builder<?> broker(DynamicType.Builder<?> type) {
    return type.visit(ADVICE.to(Created.class).on(named("createPersistenceAdapter")))
        .visit(ADVICE.to(Given.class).on(named("setPersistenceAdapter")));
  }

  private static DynamicType.Builder<?> originalAdapter(DynamicType.Builder<?> type) {
    return type.visit(ADVICE.to(DirectorySet.class).on(named("setDirectory")))
        .visit(ADVICE.to(AllDeleted.class).on(named("deleteAllMessages")));
  }

  /** Where it stores is asked of it when a broker gets it. */
  private static DynamicType.Builder<?> originalStore(DynamicType.Builder<?> type) {
    return type.visit(ADVICE.to(AllDeleted.class).on(named("deleteAllMessages")));
  }

  private static DynamicType.Builder<?> ourAdapter(DynamicType.Builder<?> type) {
    return type.visit(ADVICE.to(Opened.class).on(named("doStart")));
  }

  private static final class Created {
    @Advice.OnMethodExit
    @AssignReturned.ToReturned
    static PersistenceAdapter instead(@Advice.Return PersistenceAdapter created)
        throws IOException {
      return StandIns.of(created);
    }
  }

  private static final class Given {
    @Advice.OnMethodEnter
    @AssignReturned.ToArguments(@AssignReturned.ToArguments.ToArgument(0))
    static PersistenceAdapter instead(@Advice.Argument(0) PersistenceAdapter given)
        throws IOException {
      return StandIns.of(given);
    }
  }

  private static final class DirectorySet {
    @Advice.OnMethodExit
    static void alsoForTheStandIn(
        @Advice.This PersistenceAdapter asked, @Advice.Argument(0) File directory) {
      StandIns.directorySet(asked, directory);
    }
  }

  private static final class AllDeleted {
    @Advice.OnMethodExit
    static void alsoForTheStandIn(@Advice.This PersistenceAdapter asked) throws IOException {
      StandIns.allDeleted(asked);
    }
  }

  private static final class Opened {
    @Advice.OnMethodExit
    static void count() {
      StandIns.opened();
    }
  }
}
