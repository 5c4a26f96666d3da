package io.levee.spring.store;

import io.levee.store.ConsumerOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.HandlerException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** A validated {@link QueueListener} method, as the handler of its queue. */
final class ListenerMethod implements QueueHandler {

  private static final Set<Integer> JOINING =
      Set.of(
          TransactionDefinition.PROPAGATION_REQUIRED,
          TransactionDefinition.PROPAGATION_SUPPORTS,
          TransactionDefinition.PROPAGATION_MANDATORY);
  private static final Set<Integer> OUTSIDE =
      Set.of(
          TransactionDefinition.PROPAGATION_NOT_SUPPORTED, TransactionDefinition.PROPAGATION_NEVER);

  /** Causes can be circular. */
  private static final int MAX_CAUSES = 50;

  private final Object bean;
  private final Method method;
  private final String name;
  private final Type payloadType;
  private final PayloadConverter.Reader reader;
  private final JobObservations observations;
  private final QueueListener settings;
  private final String queue;
  private final String deadLetters;
  private final WorkQueueOptions retries;
  private final Optional<TransactionDefinition> transaction;
  private final ConsumerOptions options;
  private volatile Throwable endedBy;

  /** Throws {@link IllegalArgumentException} with the remedy if the method cannot run as a job. */
  ListenerMethod(
      ConfigurableListableBeanFactory beans,
      String beanName,
      Method declared,
      PlatformTransactionManager manager,
      PayloadConverter converter,
      JobObservations observations,
      WorkQueueOptions defaults) {
    this.observations = observations;
    require(beans.isSingleton(beanName), "Its bean must be a singleton.");
    bean = beans.getBean(beanName);
    Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
    name = ClassUtils.getQualifiedMethodName(declared, type);
    checkSignature(declared, type);
    method = AopUtils.selectInvocableMethod(declared, bean.getClass());
    ReflectionUtils.makeAccessible(method);
    Type parameter = GenericTypeResolver.resolveType(declared.getGenericParameterTypes()[0], type);
    payloadType =
        parameter instanceof Class<?> plain
            ? ClassUtils.resolvePrimitiveIfNecessary(plain)
            : parameter;
    reader = converter.readerFor(payloadType);

    settings = AnnotatedElementUtils.findMergedAnnotation(declared, QueueListener.class);
    require(
        settings.concurrency() >= 1,
        "Its concurrency must be at least 1, not " + settings.concurrency());
    require(
        settings.attempts() >= 1, "Its attempts must be at least 1, not " + settings.attempts());
    queue = Destination.queue(beans.resolveEmbeddedValue(settings.value())).name();
    deadLetters =
        Destination.deadLetterChannel(beans.resolveEmbeddedValue(settings.deadLetters())).name();
    retries =
        backoff(defaults, beans.resolveEmbeddedValue(settings.backoff()))
            .deadLetteringTo(deadLetters, settings.attempts());

    RuleBasedTransactionAttribute attribute = transactionAttribute(beans, declared, type);
    boolean joins =
        settings.transactional() && !OUTSIDE.contains(attribute.getPropagationBehavior());
    require(
        joins || attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_MANDATORY,
        "Every job would fail for lack of a transaction. Remove MANDATORY or transactional = false.");
    transaction = joins ? Optional.of(definition(beans, manager, attribute)) : Optional.empty();
    int seconds =
        attribute.getTimeout() <= 0
                && joins
                && manager instanceof AbstractPlatformTransactionManager standard
            ? standard.getDefaultTimeout()
            : attribute.getTimeout();
    ConsumerOptions threads =
        ConsumerOptions.DEFAULT.withThreadFactory(workers(beans.getBeanClassLoader()));
    options = seconds > 0 ? threads.withMaxRunMillis(seconds * 1_000L) : threads;
  }

  private static WorkQueueOptions backoff(WorkQueueOptions defaults, String delays) {
    try {
      return delays.isBlank()
          ? defaults
          : defaults.backingOff(
              Stream.of(delays.split(",", -1))
                  .map(delay -> DurationStyle.detectAndParse(delay.strip()).toMillis())
                  .toList());
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "Its backoff must be delays such as \"10s,1m\", the last one above 0, not \"%s\"."
              .formatted(delays),
          e);
    }
  }

  private void checkSignature(Method declared, Class<?> type) {
    Class<?>[] parameters = declared.getParameterTypes();
    require(
        (parameters.length == 1 || (parameters.length == 2 && parameters[1] == JobContext.class))
            && parameters[0] != JobContext.class,
        "It must have one parameter, the payload, and may have a JobContext after it.");
    require(
        declared.getReturnType() == void.class,
        "It must return void: the job is acknowledged when the method returns.");
    require(
        !AopUtils.isCglibProxy(bean) || !Modifier.isFinal(declared.getModifiers()),
        "Remove final, because its bean is a proxy.");
    require(
        !AnnotatedElementUtils.hasAnnotation(declared, Async.class)
            && !AnnotatedElementUtils.hasAnnotation(type, Async.class),
        "With @Async the job would be acknowledged before it has run. Set concurrency instead.");
  }

  private static RuleBasedTransactionAttribute transactionAttribute(
      ConfigurableListableBeanFactory beans, Method declared, Class<?> type) {
    AnnotationTransactionAttributeSource source = new AnnotationTransactionAttributeSource(false);
    source.setEmbeddedValueResolver(beans::resolveEmbeddedValue);
    return source.getTransactionAttribute(declared, type)
            instanceof RuleBasedTransactionAttribute attribute
        ? attribute
        : new RuleBasedTransactionAttribute();
  }

  private TransactionDefinition definition(
      ConfigurableListableBeanFactory beans,
      PlatformTransactionManager manager,
      RuleBasedTransactionAttribute attribute) {
    require(
        JOINING.contains(attribute.getPropagationBehavior()),
        "Its propagation would leave the job's transaction. Use REQUIRED, and move work that must commit separately to another bean.");
    require(
        attribute.getRollbackRules().stream().noneMatch(NoRollbackRuleAttribute.class::isInstance),
        "Every exception rolls a job back. Remove noRollbackFor, and catch the exception in the method.");
    String qualifier = attribute.getQualifier();
    require(
        !StringUtils.hasText(qualifier)
            || manager.equals(
                BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                    beans, TransactionManager.class, qualifier)),
        ("The transaction manager '%s' would not commit together with the job. Remove the"
                + " qualifier, or set transactional = false to run the job at least once.")
            .formatted(qualifier));
    DefaultTransactionDefinition definition = new DefaultTransactionDefinition(attribute);
    definition.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRED);
    definition.setName(name);
    return definition;
  }

  private static void require(boolean valid, String remedy) {
    if (!valid) {
      throw new IllegalArgumentException(remedy);
    }
  }

  /** They are not daemons, so they keep an application without a web server alive. */
  private ThreadFactory workers(ClassLoader loader) {
    ThreadFactory named = new CustomizableThreadFactory("levee-" + queue + "-");
    return work -> {
      Thread worker = named.newThread(work);
      worker.setContextClassLoader(loader);
      return worker;
    };
  }

  String queue() {
    return queue;
  }

  /** Returns why the last consumer has stopped by itself. */
  Optional<String> failure() {
    return Optional.ofNullable(endedBy)
        .map(reason -> "The consumer of '%s' has ended: %s".formatted(queue, reason));
  }

  String deadLetters() {
    return deadLetters;
  }

  int concurrency() {
    return settings.concurrency();
  }

  int attempts() {
    return settings.attempts();
  }

  Type payloadType() {
    return payloadType;
  }

  /** Returns the job's transaction, or empty if the listener runs outside one. */
  Optional<TransactionDefinition> transaction() {
    return transaction;
  }

  ConsumerOptions options() {
    return options;
  }

  /** Returns the queue for a new consumer. */
  WorkQueue workQueue(MessageStore store) {
    endedBy = null;
    return store.workQueue(OutgoingJob.declare(store, Destination.queue(queue)), retries);
  }

  @Override
  public Settlement handle(QueueDelivery delivery, StoreTransaction unused) throws Exception {
    invoke(delivery);
    return Settlement.ACKNOWLEDGE;
  }

  void invoke(QueueDelivery delivery) throws Exception {
    JobContext job =
        new JobContext(queue, delivery.attempt(), JobHeaders.decode(delivery.message().header()));
    observations.run(
        job,
        () -> {
          Object payload = read(delivery.readBody().toArray());
          try {
            return method.getParameterCount() == 1
                ? method.invoke(bean, payload)
                : method.invoke(bean, payload, job);
          } catch (InvocationTargetException e) {
            if (transaction.isEmpty() && e.getCause() instanceof StoreException refusal) {
              // The work is not undone, so a repetition must count as an attempt.
              throw new HandlerException(refusal.getMessage(), refusal);
            }
            ReflectionUtils.rethrowException(e.getCause());
            throw e;
          }
        });
  }

  private Object read(byte[] body) throws UnreadablePayloadException {
    try {
      return Objects.requireNonNull(reader.read(body), "The payload is null");
    } catch (IOException | RuntimeException e) {
      throw new UnreadablePayloadException(payloadType, e);
    }
  }

  @Override
  public Settlement failed(QueueDelivery delivery, Throwable cause) {
    boolean hopeless =
        cause instanceof UnreadablePayloadException
            || Stream.of(settings.noRetryFor())
                .anyMatch(type -> causes(cause).anyMatch(type::isInstance));
    int attempt = delivery.attempt();
    ConsumerLog.warn(
        "Attempt %d of %d at job %s of %s failed: %s"
            .formatted(
                attempt,
                attempts(),
                JobIds.of(delivery.message()).orElseGet(delivery.position()::toString),
                delivery.queue(),
                ConsumerLog.reason(cause)),
        attempt == 1 || attempt >= attempts() || hopeless ? cause : null);
    return hopeless ? Settlement.REJECT : Settlement.RETRY;
  }

  /** Returns {@code failure} and its causes. */
  static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  @Override
  public void ended(Destination destination, Throwable reason) {
    endedBy = reason;
    QueueHandler.super.ended(destination, reason);
  }

  @Override
  public String toString() {
    return name;
  }

  private static final class UnreadablePayloadException extends Exception {
    private static final long serialVersionUID = 1;

    UnreadablePayloadException(Type type, Exception cause) {
      super("Cannot read the payload as " + type.getTypeName(), cause);
    }
  }
}
