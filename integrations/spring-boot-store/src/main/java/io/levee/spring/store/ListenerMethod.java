package io.levee.spring.store;

import io.levee.narayana.Narayana;
import io.levee.narayana.SpringTransactions;
import io.levee.store.ConsumerOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.jta.JtaTransactionManager;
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

  private final Object bean;
  private final Method method;
  private final Type payloadType;
  private final PayloadConverter.Reader reader;
  private final QueueListener settings;
  private final String queue;
  private final String deadLetters;
  private final JtaTransactionManager manager;
  private final DefaultTransactionDefinition definition = new DefaultTransactionDefinition();
  private final ConsumerOptions options;
  private volatile Throwable endedBy;

  /** Throws {@link IllegalArgumentException} with the remedy if the method cannot run as a job. */
  ListenerMethod(
      ConfigurableListableBeanFactory beans,
      String beanName,
      Method declared,
      JtaTransactionManager manager,
      PayloadConverter converter) {
    this.manager = manager;
    require(beans.isSingleton(beanName), "Its bean must be a singleton.");
    bean = beans.getBean(beanName);
    Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
    checkSignature(declared, type);
    method = AopUtils.selectInvocableMethod(declared, bean.getClass());
    ReflectionUtils.makeAccessible(method);
    payloadType = GenericTypeResolver.resolveType(declared.getGenericParameterTypes()[0], type);
    reader =
        converter.readerFor(
            payloadType instanceof Class<?> plain
                ? ClassUtils.resolvePrimitiveIfNecessary(plain)
                : payloadType);

    settings = AnnotatedElementUtils.findMergedAnnotation(declared, QueueListener.class);
    require(
        settings.concurrency() >= 1,
        "Its concurrency must be at least 1, not " + settings.concurrency());
    require(
        settings.attempts() >= 1, "Its attempts must be at least 1, not " + settings.attempts());
    queue = Destination.queue(beans.resolveEmbeddedValue(settings.value())).name();
    deadLetters =
        Destination.deadLetterChannel(beans.resolveEmbeddedValue(settings.deadLetters())).name();

    TransactionAttribute attribute = transactionAttribute(beans, declared, type);
    definition.setName(ClassUtils.getQualifiedMethodName(declared, type));
    definition.setReadOnly(attribute.isReadOnly());
    definition.setIsolationLevel(attribute.getIsolationLevel());
    int seconds = attribute.getTimeout() > 0 ? attribute.getTimeout() : manager.getDefaultTimeout();
    ConsumerOptions threads =
        ConsumerOptions.DEFAULT.withThreadFactory(workers(beans.getBeanClassLoader()));
    options = seconds > 0 ? threads.withMaxRunMillis(seconds * 1_000L) : threads;
  }

  private void checkSignature(Method declared, Class<?> type) {
    require(declared.getParameterCount() == 1, "It must have one parameter, the payload.");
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

  private TransactionAttribute transactionAttribute(
      ConfigurableListableBeanFactory beans, Method declared, Class<?> type) {
    AnnotationTransactionAttributeSource source = new AnnotationTransactionAttributeSource(false);
    source.setEmbeddedValueResolver(beans::resolveEmbeddedValue);
    if (!(source.getTransactionAttribute(declared, type)
        instanceof RuleBasedTransactionAttribute attribute)) {
      return new DefaultTransactionAttribute();
    }
    require(
        JOINING.contains(attribute.getPropagationBehavior()),
        "Its propagation would leave the job's transaction. Use REQUIRED, and move work that must commit separately to another bean.");
    require(
        attribute.getRollbackRules().stream().noneMatch(NoRollbackRuleAttribute.class::isInstance),
        "Every exception rolls a job back. Remove noRollbackFor, and catch the exception in the method.");
    require(
        manager instanceof XaTransactionManager
            || attribute.getIsolationLevel() == TransactionDefinition.ISOLATION_DEFAULT,
        "The application's JtaTransactionManager cannot set its isolation. Replace that bean with a TransactionManagerCustomizer.");
    String qualifier = attribute.getQualifier();
    require(
        !StringUtils.hasText(qualifier)
            || manager.equals(
                BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                    beans, TransactionManager.class, qualifier)),
        "The transaction manager '%s' would not commit together with the job. Remove the qualifier."
            .formatted(qualifier));
    return attribute;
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

  QueueConsumer start(Narayana narayana, MessageStore store, WorkQueueOptions retries) {
    endedBy = null;
    return SpringTransactions.consume(
        narayana,
        manager,
        definition,
        store,
        store.workQueue(
            StoreQueueTemplate.declare(store, queue),
            retries.deadLetteringTo(deadLetters, settings.attempts())),
        settings.concurrency(),
        options,
        this);
  }

  @Override
  public Settlement handle(QueueDelivery delivery, StoreTransaction transaction) throws Exception {
    Object payload = read(delivery.readBody().toArray());
    try {
      method.invoke(bean, payload);
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getCause());
    }
    return Settlement.ACKNOWLEDGE;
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
    Settlement retry = QueueHandler.super.failed(delivery, cause);
    return cause instanceof UnreadablePayloadException ? Settlement.REJECT : retry;
  }

  @Override
  public void ended(Destination destination, Throwable reason) {
    endedBy = reason;
    QueueHandler.super.ended(destination, reason);
  }

  @Override
  public String toString() {
    return definition.getName();
  }

  private static final class UnreadablePayloadException extends Exception {
    private static final long serialVersionUID = 1;

    UnreadablePayloadException(Type type, Exception cause) {
      super("Cannot read the payload as " + type.getTypeName(), cause);
    }
  }
}
