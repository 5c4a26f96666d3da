package io.levee.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.spring.LeveeAutoConfigurationTest.Application;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.util.FileSystemUtils;

@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
final class ManyContextsTest {

  private static final String RANDOM_DIRECTORY = "levee.directory=target/levee-${random.uuid}";

  private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();

  @TempDir Path root;

  @AfterEach
  void closeContexts() {
    contexts.forEach(ConfigurableApplicationContext::close);
  }

  private AnnotationConfigApplicationContext prepare(String directory, String... properties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    contexts.add(context);
    TestPropertyValues.of(properties)
        .and("levee.directory=" + root.resolve(directory))
        .and("spring.jms.template.receive-timeout=60s")
        .applyTo(context);
    context.register(Application.class);
    return context;
  }

  private ConfigurableApplicationContext start(String directory, String... properties) {
    ConfigurableApplicationContext context = prepare(directory, properties);
    context.refresh();
    return context;
  }

  private static void send(ApplicationContext context, String text) {
    context.getBean(JmsTemplate.class).convertAndSend("orders", text);
  }

  private static void send(String url) {
    new JmsTemplate(new ActiveMQConnectionFactory(url)).convertAndSend("orders", url);
  }

  private static Object receive(ApplicationContext context) {
    return context.getBean(JmsTemplate.class).receiveAndConvert("orders");
  }

  private static long stored(ApplicationContext context) {
    return context.getBean(LeveePersistenceAdapter.class).metrics().orElseThrow().in().messages();
  }

  private static Object enqueuedByJmx(String brokerName) throws Exception {
    String queue = "type=Broker,destinationType=Queue,destinationName=orders,brokerName=";
    return ManagementFactory.getPlatformMBeanServer()
        .getAttribute(new ObjectName("org.apache.activemq:" + queue + brokerName), "EnqueueCount");
  }

  @Test
  void contextsStartConcurrentlyAndCloseInAnyOrder() throws Exception {
    List<String> names = List.of("a", "b", "c", "d");
    CyclicBarrier beforeReservation = new CyclicBarrier(names.size());
    List<Callable<ConfigurableApplicationContext>> starts =
        names.stream().map(name -> startAfter(beforeReservation, name)).toList();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<ConfigurableApplicationContext>> started = threads.invokeAll(starts);
    threads.shutdown();

    for (int i = 0; i < names.size(); i++) {
      send(started.get(i).get(), names.get(i));
    }
    for (int i : new int[] {2, 0, 3, 1}) {
      ConfigurableApplicationContext context = started.get(i).get();
      send(context, "after the others closed");
      assertThat(stored(context)).isEqualTo(2);
      assertThat(receive(context)).isEqualTo(names.get(i));
      context.close();
    }
  }

  private Callable<ConfigurableApplicationContext> startAfter(CyclicBarrier barrier, String name) {
    return () -> {
      AnnotationConfigApplicationContext context = prepare(name);
      context.registerBean(BrokerCustomizer.class, () -> broker -> barrier.await());
      context.refresh();
      return context;
    };
  }

  @Test
  void aRestartedContextFindsItsMessagesAndLeavesTheOtherAlone() throws Exception {
    ConfigurableApplicationContext first = start("first");
    ConfigurableApplicationContext second = start("second");
    send(first, "first");
    send(second, "second");
    send(second, "second again");
    assertThat(enqueuedByJmx("levee")).isEqualTo(1L);
    assertThat(enqueuedByJmx("levee-2")).isEqualTo(2L);
    assertThat(root.resolve("second/broker")).hasContent("levee");

    JmsTemplate stale = first.getBean(JmsTemplate.class);
    first.close();
    ConfigurableApplicationContext restarted = start("first");

    assertThatThrownBy(() -> stale.convertAndSend("orders", "stale"))
        .hasStackTraceContaining("does not exist");
    assertThat(receive(restarted)).isEqualTo("first");
    assertThat(receive(second)).isEqualTo("second");
  }

  @Test
  void aDirectoryInUseIsRefusedUntilItsContextCloses() throws Exception {
    ConfigurableApplicationContext first = start("store");
    Files.createSymbolicLink(root.resolve("link"), root.resolve("store"));

    assertThatThrownBy(() -> start("link", "levee.broker.name=other"))
        .rootCause()
        .hasMessageContainingAll(
            root.resolve("store").toRealPath() + " is in use by broker 'levee'", RANDOM_DIRECTORY);

    send(first, "still works");
    first.close();
    assertThat(receive(start("link"))).isEqualTo("still works");
  }

  @ParameterizedTest
  @ValueSource(strings = {"vm://localhost?broker.persistent=false", "failover:(vm://levee)"})
  void aConfiguredVmUrlMeansTheOwnBroker(String url) {
    ConfigurableApplicationContext first = start("first", "spring.activemq.broker-url=" + url);
    ConfigurableApplicationContext second = start("second", "spring.activemq.broker-url=" + url);

    send(first, "first");
    send(second, "second");

    assertThat(List.of(stored(first), stored(second))).containsExactly(1L, 1L);
  }

  @Test
  void aConfiguredUrlOfAnotherBrokerIsReported(CapturedOutput log) {
    start("shop", "levee.broker.name=shop", "spring.activemq.broker-url=vm://levee?create=false");

    assertThat(log).contains("names vm://levee, but this context's broker is 'shop'");
  }

  @Test
  void aClientThatNamesTheBrokerIsRefusedWhileTheNameIsAmbiguous() {
    ConfigurableApplicationContext first = start("first");
    send("vm://levee?create=false");
    ConfigurableApplicationContext second = start("second");

    Stream.of("vm://levee?create=false", "vm://localhost")
        .forEach(url -> assertThatThrownBy(() -> send(url)).hasStackTraceContaining("ambiguous"));
    send(second.getBean(BrokerService.class).getVmConnectorURI().toString());
    assertThat(stored(second)).isOne();

    second.close();
    send("vm://levee?create=false");
    assertThat(stored(first)).isEqualTo(2);
  }

  @Test
  void disabledContextsStayOutOfTheStore() {
    ConfigurableApplicationContext earlier = start("earlier", "levee.enabled=false");
    ConfigurableApplicationContext enabled = start("enabled");
    ConfigurableApplicationContext later = start("later", "levee.enabled=false");

    for (ApplicationContext disabled : List.of(earlier, later)) {
      send(disabled, "in memory");
      assertThat(stored(enabled)).isZero();
      assertThat(receive(disabled)).isEqualTo("in memory");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"levee.enabled=true", "levee.enabled=false"})
  void aContextWithItsOwnBrokerStaysOutOfTheStore(String enabled) throws Exception {
    ConfigurableApplicationContext levee = start("levee");
    start("installs the resolver").close();
    AnnotationConfigApplicationContext own = prepare("own", enabled);
    own.registerBean(
        BrokerService.class,
        () -> {
          own.getBean(JmsTemplate.class); // as in a configuration class that has both
          BrokerService broker = new BrokerService();
          broker.setBrokerName("mine");
          broker.setPersistent(false);
          broker.setUseJmx(false);
          return broker;
        });
    own.refresh();

    send(own, "mine");

    assertThat(stored(levee)).isZero();
    JmsTemplate direct = new JmsTemplate(new ActiveMQConnectionFactory("vm://mine?create=false"));
    assertThat(direct.receiveAndConvert("orders")).isEqualTo("mine");
    assertThatThrownBy(() -> send("vm://localhost")).hasStackTraceContaining("ambiguous");
  }

  @Test
  void theInMemoryBrokerOfADisabledContextDoesNotCaptureLocalhost() {
    send(start("disabled", "levee.enabled=false"), "in memory");
    ConfigurableApplicationContext enabled =
        start("enabled", "spring.activemq.broker-url=vm://localhost");

    send(enabled, "durable");

    assertThat(stored(enabled)).isOne();
  }

  @Test
  void theNameOfABrokerOutsideTheStarterIsRefused() throws Exception {
    BrokerService foreign = new BrokerService();
    foreign.setBrokerName("shop");
    foreign.setPersistent(false);
    foreign.setUseJmx(false);
    foreign.start();
    try {
      assertThatThrownBy(() -> start("shop", "levee.broker.name=shop"))
          .hasStackTraceContaining("'shop' that the Levee starter did not create");
      send("vm://shop?create=false");
    } finally {
      foreign.stop();
    }
  }

  @Test
  void theDirectoryOfAChildContextIsReported(CapturedOutput log) {
    ConfigurableApplicationContext parent = start("parent");
    ConfigurableApplicationContext child = prepare("child");
    child.setParent(parent);
    child.refresh();
    send(child, "shared");
    child.close();

    assertThat(stored(parent)).isOne();
    assertThat(log).contains("Levee ignores levee.directory=" + root.resolve("child"));
  }

  @SpringBootTest(classes = Application.class, properties = RANDOM_DIRECTORY)
  static final class OneSuite {}

  @SpringBootTest(
      classes = Application.class,
      properties = {RANDOM_DIRECTORY, "suite=other"})
  static final class OtherSuite {}

  @Test
  void cachedTestContextsKeepTheirOwnStores() throws Exception {
    assertThat(Path.of("../../docs/embed/spring-boot.md")).content().contains(RANDOM_DIRECTORY);
    TestContext one = new TestContextManager(OneSuite.class).getTestContext();
    TestContext other = new TestContextManager(OtherSuite.class).getTestContext();
    try {
      for (TestContext test : List.of(one, other, one)) {
        send(test.getApplicationContext(), "order");
        test.markApplicationContextUnused();
      }

      assertThat(stored(one.getApplicationContext())).isEqualTo(2);
      assertThat(stored(other.getApplicationContext())).isOne();
    } finally {
      for (TestContext test : List.of(one, other)) {
        File directory =
            test.getApplicationContext().getBean(LeveePersistenceAdapter.class).getDirectory();
        test.markApplicationContextDirty(null);
        FileSystemUtils.deleteRecursively(directory);
      }
    }
  }
}
