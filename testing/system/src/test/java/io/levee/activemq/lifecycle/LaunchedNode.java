package io.levee.activemq.lifecycle;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.Service;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.console.CommandContext;
import org.apache.activemq.console.command.StartCommand;
import org.apache.activemq.console.formatter.CommandShellOutputFormatter;
import org.apache.activemq.util.ServiceListener;

/** Runs ActiveMQ's start command on an XBean configuration, and pauses the broker's start. */
final class LaunchedNode implements BrokerPlugin {

  /** The step of the start that comes after the pause. */
  enum Point {
    ADAPTER_START,
    SCHEDULER_START,
    CONFIGURED_DESTINATIONS,
    XA_RECOVERY,
    DESTINATION_RECOVERY,
    CONNECTORS,
    STARTED
  }

  /** Its recovery is the point {@code DESTINATION_RECOVERY}. */
  static final String QUEUE = "orders";

  private static final ThreadLocal<LaunchedNode> CURRENT = new ThreadLocal<>();

  private final TestBroker node;
  private final Path configuration;
  private final FutureTask<Void> command = new FutureTask<>(this::runCommand);
  private volatile LeveePersistenceAdapter adapter;
  private volatile Point pauseAt;
  private volatile CompletableFuture<Void> pause = CompletableFuture.completedFuture(null);

  LaunchedNode(TestBroker node, Path root) throws IOException {
    this.node = node;
    this.configuration =
        Files.writeString(
            root.resolve("activemq.xml"),
            """
            <beans xmlns="http://www.springframework.org/schema/beans"
                   xmlns:amq="http://activemq.apache.org/schema/core"
                   xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
                   xsi:schemaLocation="
                     http://www.springframework.org/schema/beans
                     http://www.springframework.org/schema/beans/spring-beans.xsd
                     http://activemq.apache.org/schema/core
                     http://activemq.apache.org/schema/core/activemq-core.xsd">
              <bean id="test" class="%s" factory-method="current"/>
              <amq:broker id="replicatedBroker" brokerName="launched" dataDirectory="%s" start="false"
                          schedulerSupport="true" useShutdownHook="false">
                <amq:destinations><amq:queue physicalName="configured"/></amq:destinations>
                <amq:persistenceAdapter>
                  <bean factory-bean="test" factory-method="newAdapter"/>
                </amq:persistenceAdapter>
                <amq:plugins><ref bean="test"/></amq:plugins>
                <amq:shutdownHooks>
                  <bean class="org.apache.activemq.hooks.SpringContextHook"/>
                </amq:shutdownHooks>
                <amq:transportConnectors><amq:transportConnector uri="%s"/></amq:transportConnectors>
              </amq:broker>
              <bean id="broker" class="io.levee.activemq.LauncherBroker">
                <constructor-arg ref="replicatedBroker"/>
              </bean>
            </beans>
            """
                .formatted(getClass().getName(), root.resolve("data"), node.url()));
  }

  void start() {
    Thread thread = new Thread(command, "start-command");
    thread.setDaemon(true);
    thread.start();
  }

  private Void runCommand() throws Exception {
    CURRENT.set(this);
    CommandContext context = new CommandContext();
    context.setFormatter(new CommandShellOutputFormatter(System.out));
    StartCommand start = new StartCommand();
    start.setCommandContext(context);
    start.execute(new ArrayList<>(List.of("xbean:" + configuration.toFile().toURI())));
    return null;
  }

  /** Called by the configuration. */
  static LaunchedNode current() {
    return CURRENT.get();
  }

  /** The adapter of the newest broker. */
  LeveePersistenceAdapter adapter() {
    return adapter;
  }

  void pauseAt(Point point) {
    pauseAt = point;
  }

  boolean isPaused() {
    return !pause.isDone();
  }

  void resume() {
    pauseAt = null;
    pause.complete(null);
  }

  private void pass(Point point) {
    if (point == pauseAt) {
      pause = new CompletableFuture<>();
      pause.join();
    }
  }

  /** Throws what would end the process. */
  void awaitExit() throws ExecutionException, InterruptedException, TimeoutException {
    command.get(TestBroker.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  void assertRunning() throws Exception {
    if (command.isDone()) {
      awaitExit();
      throw new AssertionError("The start command has returned.");
    }
  }

  void stop() throws Exception {
    resume();
    if (adapter != null) {
      adapter.getBrokerService().stop();
    }
  }

  /** Called by the configuration. */
  LeveePersistenceAdapter newAdapter() throws Exception {
    LeveePersistenceAdapter next = (LeveePersistenceAdapter) node.newAdapter();
    // The lock's keep-alive is scheduled between winning the leadership and opening the stores.
    next.setScheduledThreadPoolExecutor(
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public ScheduledFuture<?> scheduleAtFixedRate(
              Runnable task, long delay, long period, TimeUnit unit) {
            pass(Point.ADAPTER_START);
            return super.scheduleAtFixedRate(task, delay, period, unit);
          }
        });
    next.addServiceListener(
        new ServiceListener() {
          @Override
          public void started(Service service) {
            pass(Point.SCHEDULER_START);
          }

          @Override
          public void stopped(Service service) {}
        });
    adapter = next;
    return next;
  }

  @Override
  public Broker installPlugin(Broker broker) {
    pass(Point.CONFIGURED_DESTINATIONS);
    return new BrokerFilter(broker) {
      @Override
      public void start() throws Exception {
        pass(Point.XA_RECOVERY);
        super.start();
      }

      @Override
      public Destination addDestination(
          ConnectionContext context, ActiveMQDestination destination, boolean createIfTemporary)
          throws Exception {
        if (destination.getPhysicalName().equals(QUEUE)) {
          pass(Point.DESTINATION_RECOVERY);
        }
        return super.addDestination(context, destination, createIfTemporary);
      }

      @Override
      public Set<ActiveMQDestination> getDurableDestinations() {
        pass(Point.CONNECTORS);
        return super.getDurableDestinations();
      }

      @Override
      public void nowMasterBroker() {
        super.nowMasterBroker();
        pass(Point.STARTED);
      }
    };
  }
}
