package io.levee.spring.store;

import io.levee.store.QueueConsumer;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@link QueueListener} methods, and runs their consumers while the context is running.
 */
final class ListenerContainer implements SmartInitializingSingleton, SmartLifecycle {

  private static final Logger LOG = LoggerFactory.getLogger(ListenerContainer.class);

  private final ConfigurableListableBeanFactory beans;
  private final JobStore jobs;
  private final PayloadConverter converter;
  private final JobObservations observations;
  private final LeveeProperties.Listener properties;
  private final Duration shutdownTimeout;
  private final List<ListenerMethod> listeners = new CopyOnWriteArrayList<>();
  private final Map<String, QueueConsumer> consumers = new LinkedHashMap<>();
  private volatile boolean running;

  ListenerContainer(
      ConfigurableListableBeanFactory beans,
      JobStore jobs,
      PayloadConverter converter,
      JobObservations observations,
      LeveeProperties.Listener properties,
      Duration shutdownTimeout) {
    this.beans = beans;
    this.jobs = jobs;
    this.observations = observations;
    this.converter = converter;
    this.properties = properties;
    this.shutdownTimeout = shutdownTimeout;
  }

  /** Looks at types, not instances, so that lazy beans are found too. */
  @Override
  public void afterSingletonsInstantiated() {
    for (String name : beans.getBeanNamesForType(Object.class)) {
      Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
      if (type != null) {
        annotatedMethods(type).forEach(method -> add(name, method));
      }
    }
    jobs.declare(listeners.stream().map(ListenerMethod::queue).toList());
    if (isAutoStartup()) {
      jobs.listening(listeners);
    }
  }

  private static Set<Method> annotatedMethods(Class<?> type) {
    ReflectionUtils.MethodFilter annotated =
        method -> AnnotatedElementUtils.hasAnnotation(method, QueueListener.class);
    try {
      return MethodIntrospector.selectMethods(type, annotated);
    } catch (IllegalStateException e) {
      if (!type.getName().startsWith("org.springframework.")) {
        throw e;
      }
      LOG.debug("A method of {} names an optional library that is missing", type, e);
      return Set.of();
    }
  }

  private void add(String beanName, Method method) {
    ListenerMethod listener;
    try {
      listener =
          new ListenerMethod(
              beans,
              beanName,
              method,
              jobs.transactionManager(),
              converter,
              observations,
              properties.queueOptions());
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

  /** Returns the parameter type of a queue's listener. */
  Optional<Type> payloadType(String queue) {
    for (ListenerMethod listener : listeners) {
      if (listener.queue().equals(queue)) {
        return Optional.of(listener.payloadType());
      }
    }
    return Optional.empty();
  }

  /** Returns the reason for each consumer that has stopped by itself. */
  List<String> failures() {
    return listeners.stream().flatMap(listener -> listener.failure().stream()).toList();
  }

  @Override
  public synchronized void start() {
    if (!running) {
      running = true; // also after a failure, so that Spring stops those that have started
      jobs.listening(listeners);
      listeners.forEach(listener -> consumers.put(listener.queue(), jobs.consume(listener)));
    }
  }

  /** Closes the consumers in parallel, so that none starts a job while another is waited for. */
  @Override
  public synchronized void stop() {
    List<CompletableFuture<Void>> closing = new ArrayList<>();
    consumers.forEach((queue, consumer) ->
        closing.add(
            CompletableFuture.runAsync(
                () -> close(queue, consumer),
                work -> new Thread(work, "levee-stop-" + queue).start())));
    consumers.clear();
    running = false;
    closing.forEach(CompletableFuture::join);
    jobs.listening(List.of());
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
