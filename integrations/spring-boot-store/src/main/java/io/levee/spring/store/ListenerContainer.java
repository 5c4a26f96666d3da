package io.levee.spring.store;

import io.levee.narayana.Narayana;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@link QueueListener} methods, and runs their consumers while the context is running.
 */
final class ListenerContainer implements SmartInitializingSingleton, SmartLifecycle {

  private static final Logger LOG = LoggerFactory.getLogger(ListenerContainer.class);

  private final ConfigurableListableBeanFactory beans;
  private final Narayana narayana;
  private final MessageStore store;
  private final JtaTransactionManager manager;
  private final PayloadConverter converter;
  private final LeveeProperties.Listener properties;
  private final Duration shutdownTimeout;
  private final List<ListenerMethod> listeners = new CopyOnWriteArrayList<>();
  private final Map<String, QueueConsumer> consumers = new LinkedHashMap<>();
  private volatile boolean running;

  ListenerContainer(
      ConfigurableListableBeanFactory beans,
      Narayana narayana,
      MessageStore store,
      JtaTransactionManager manager,
      PayloadConverter converter,
      LeveeProperties.Listener properties,
      Duration shutdownTimeout) {
    this.beans = beans;
    this.narayana = narayana;
    this.store = store;
    this.manager = manager;
    this.converter = converter;
    this.properties = properties;
    this.shutdownTimeout = shutdownTimeout;
  }

  /** Looks at types, not instances, so that lazy beans are found too. */
  @Override
  public void afterSingletonsInstantiated() {
    for (String name : beans.getBeanNamesForType(Object.class)) {
      Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
      if (type != null && !type.getName().startsWith("org.springframework.")) {
        ReflectionUtils.MethodFilter annotated =
            method -> AnnotatedElementUtils.hasAnnotation(method, QueueListener.class);
        MethodIntrospector.selectMethods(type, annotated).forEach(method -> add(name, method));
      }
    }
  }

  private void add(String beanName, Method method) {
    ListenerMethod listener;
    try {
      listener = new ListenerMethod(beans, beanName, method, manager, converter);
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new IllegalStateException(
          "%s cannot be a @QueueListener. %s"
              .formatted(ClassUtils.getQualifiedMethodName(method), e.getMessage()),
          e);
    }
    for (ListenerMethod other : listeners) {
      if (other.queue().equals(listener.queue())) {
        throw new IllegalStateException(
            "%s and %s would each get a part of the jobs of '%s'. Give each listener its own queue."
                .formatted(other, listener, listener.queue()));
      }
    }
    listeners.add(listener);
  }

  /** Returns the reason for each consumer that has stopped by itself. */
  List<String> failures() {
    return listeners.stream().flatMap(listener -> listener.failure().stream()).toList();
  }

  @Override
  public synchronized void start() {
    if (!running) {
      running = true; // also after a failure, so that Spring stops those that have started
      listeners.forEach(
          listener ->
              consumers.put(
                  listener.queue(), listener.start(narayana, store, properties.queueOptions())));
    }
  }

  /** Closes the consumers in parallel, so that none starts a job while another is waited for. */
  @Override
  public synchronized void stop() {
    List<CompletableFuture<Void>> closing = new ArrayList<>();
    consumers.forEach(
        (queue, consumer) ->
            closing.add(
                CompletableFuture.runAsync(
                    () -> close(queue, consumer),
                    work -> new Thread(work, "levee-stop-" + queue).start())));
    consumers.clear();
    running = false;
    closing.forEach(CompletableFuture::join);
  }

  /** Leaves the last third of the timeout for interrupted jobs to roll back. */
  private void close(String queue, QueueConsumer consumer) {
    Duration third = shutdownTimeout.dividedBy(3);
    if (!consumer.close(third.multipliedBy(2)) && !consumer.close(third)) {
      LOG.warn(
          "A job of '{}' has ignored its interrupt and still runs. Give its blocking calls a timeout.",
          queue);
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public boolean isAutoStartup() {
    return properties.autoStartup();
  }
}
