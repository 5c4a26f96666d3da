package io.levee.conformance.agent;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.asm.Advice.AssignReturned;
import org.apache.activemq.broker.BrokerService;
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
    String kahaDb = "org.apache.activemq.store.kahadb.";
    String broker = "org.apache.activemq.broker.BrokerService";
    AgentBuilder agent = new AgentBuilder.Default().disableClassFormatChanges();
    agent = advise(agent, broker, "createPersistenceAdapter", Created.class);
    agent = advise(agent, broker, "createBroker", Building.class);
    agent = advise(agent, broker, "setPersistenceAdapter", Given.class);
    agent = advise(agent, kahaDb + "KahaDBPersistenceAdapter", "setDirectory", DirectorySet.class);
    agent =
        advise(agent, kahaDb + "KahaDBPersistenceAdapter", "deleteAllMessages", AllDeleted.class);
    // A KahaDBStore is asked for its directory when a broker gets it.
    agent = advise(agent, kahaDb + "KahaDBStore", "deleteAllMessages", AllDeleted.class);
    agent = advise(agent, "io.levee.activemq.LeveePersistenceAdapter", "doStart", Opened.class);
    agent.installOn(instrumentation);
    // Last, because linking that class loads the adapters, and a loaded class gets no advice.
    StandIns.choose(StoreChoice.parse(choice));
  }

  private static AgentBuilder advise(
      AgentBuilder agent, String type, String method, Class<?> advice) {
    return agent
        .type(named(type))
        .transform((builder, _, _, _, _) -> builder.visit(ADVICE.to(advice).on(named(method))));
  }

  private static final class Created {
    @Advice.OnMethodExit
    @AssignReturned.ToReturned
    static PersistenceAdapter instead(@Advice.Return PersistenceAdapter created)
        throws IOException {
      return StandIns.of(created);
    }
  }

  /** Levee's adapter must exist before the broker chooses its destination factory. */
  private static final class Building {
    @Advice.OnMethodEnter
    static void createTheAdapter(@Advice.This Object broker) throws IOException {
      // As the parameter's type, that class would be loaded while it is being transformed.
      ((BrokerService) broker).getPersistenceAdapter();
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
