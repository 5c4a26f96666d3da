package io.levee.perf;

import static io.levee.perf.Feature.BODY_BYTES;
import static io.levee.perf.Feature.timed;

import io.levee.perf.Feature.Side;
import io.levee.perf.Feature.Work;
import io.levee.perf.peer.BrokerMode;
import io.levee.perf.peer.BrokerPeer;
import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.peer.QueuePolicy;
import io.levee.spring.LeveeAutoConfiguration;
import io.levee.spring.store.LeveeStoreAutoConfiguration;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;

/**
 * An application on each starter, with its defaults, that sends jobs to its own listener. The peer
 * is the JMS application with KahaDB in its JVM.
 */
final class SpringFeatures {

  static final List<Feature> ALL =
      List.of(
          new Feature("spring-broker", 100, SpringFeatures::brokerStarter, kahaDb()),
          new Feature("spring-store", 100, SpringFeatures::storeStarter, kahaDb()));

  private static final String QUEUE = "jobs";

  private SpringFeatures() {}

  static class Application {
    final Semaphore done = new Semaphore(0);
  }

  @EnableAutoConfiguration(exclude = LeveeStoreAutoConfiguration.class)
  static class JmsApplication extends Application {
    @JmsListener(destination = QUEUE)
    void process(byte[] job) {
      done.release();
    }
  }

  @EnableAutoConfiguration(exclude = LeveeAutoConfiguration.class)
  static class StoreApplication extends Application {
    @QueueListener(QUEUE)
    public void process(byte[] job) {
      done.release();
    }
  }

  private static double brokerStarter(FeatureBench bench, int n) throws Exception {
    return throughJms(start(bench, "broker-starter", JmsApplication.class), n);
  }

  private static double storeStarter(FeatureBench bench, int n) throws Exception {
    var context = start(bench, "store-starter", StoreApplication.class);
    QueueTemplate queues = context.getBean(QueueTemplate.class);
    return process(context, n, job -> queues.enqueue(QUEUE, job));
  }

  private static List<Side> kahaDb() {
    return Stream.of("kahadb", "kahadb-serial")
        .map(peer -> new Side("KahaDB", false, embedded(peer)))
        .toList();
  }

  private static Work embedded(String peer) {
    return (bench, n) -> {
      bench.shared(
          "embedded-" + peer,
          BrokerPeer.class,
          directory -> BrokerPeers.open(peer, directory, BrokerMode.DEFAULT, QueuePolicy.DEFAULT));
      String url = "spring.activemq.broker-url=vm://" + peer + "?create=false";
      return throughJms(
          start(bench, "spring-" + peer, JmsApplication.class, "levee.enabled=false", url), n);
    };
  }

  private static ConfigurableApplicationContext start(
      FeatureBench bench, String name, Class<?> application, String... properties)
      throws Exception {
    return bench.shared(
        name,
        ConfigurableApplicationContext.class,
        directory ->
            new SpringApplicationBuilder(application)
                .bannerMode(Banner.Mode.OFF)
                .properties("levee.directory=" + directory)
                .properties(properties)
                .run());
  }

  private static double throughJms(ConfigurableApplicationContext context, int n) throws Exception {
    JmsTemplate jms = context.getBean(JmsTemplate.class);
    return process(context, n, job -> jms.convertAndSend(QUEUE, job));
  }

  private static double process(
      ConfigurableApplicationContext context, int n, Consumer<byte[]> send) throws Exception {
    Semaphore done = context.getBean(Application.class).done;
    return timed(
        n,
        () -> {
          for (int i = 0; i < n; i++) {
            send.accept(ByteCosts.random(BODY_BYTES));
          }
          return done.tryAcquire(n, ManagedBroker.PATIENCE.toSeconds(), TimeUnit.SECONDS)
              ? n
              : done.drainPermits();
        });
  }
}
