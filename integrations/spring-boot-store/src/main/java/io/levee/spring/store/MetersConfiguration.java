package io.levee.spring.store;

import io.levee.micrometer.QueueMeters;
import io.levee.micrometer.StoreMeters;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The meters, unless the application has excluded Micrometer. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(MeterRegistry.class)
final class MetersConfiguration {

  @Bean
  Meters leveeMeters(ListableBeanFactory beans) {
    return new Meters(beans);
  }

  @Bean
  JobObservations.Timers leveeJobTimers(ObjectProvider<MeterRegistry> registries) {
    record Key(String queue, String error) {}
    Map<Key, Timer> timers = new ConcurrentHashMap<>();
    Function<Key, Timer> register =
        key ->
            Timer.builder(JobObservations.ATTEMPT)
                .tags("queue", PlainText.of(key.queue()), "error", key.error())
                .register(registries.getIfUnique(CompositeMeterRegistry::new));
    return (queue, failure, nanos) -> {
      String error = failure.map(it -> it.getClass().getSimpleName()).orElse("none");
      timers.computeIfAbsent(new Key(queue, error), register).record(nanos, TimeUnit.NANOSECONDS);
    };
  }

  /**
   * Spring Boot binds meters during the refresh, which must not open the store. This defers the
   * binding to the start, and leaves out the meters that the application declares itself.
   */
  static final class Meters implements MeterBinder, SmartLifecycle {
    private final ListableBeanFactory beans;
    private final List<MeterRegistry> registries = new ArrayList<>();
    private final List<MeterBinder> binders = new ArrayList<>();
    private QueueMeters queues; // null unless it is running

    Meters(ListableBeanFactory beans) {
      this.beans = beans;
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
      registries.add(registry);
      binders.forEach(binder -> binder.bindTo(registry));
    }

    @Override
    public void start() {
      MessageStore store = beans.getBean(MessageStore.class);
      synchronized (this) {
        queues = new QueueMeters(store);
        for (MeterBinder binder : List.of(new StoreMeters(store), queues)) {
          if (beans.getBeanNamesForType(binder.getClass()).length == 0) {
            binders.add(binder);
            registries.forEach(binder::bindTo);
          }
        }
      }
    }

    @Override
    public synchronized void stop() {
      if (queues != null) {
        queues.close();
      }
      queues = null;
      binders.clear();
    }

    @Override
    public synchronized boolean isRunning() {
      return queues != null;
    }

    /** After the jobs have opened the store, and before the web server can be scraped. */
    @Override
    public int getPhase() {
      return 1;
    }
  }
}
