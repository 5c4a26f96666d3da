package io.levee.narayana;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Field;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Notes what a thread does with the JMS sessions of its Spring transactions. JMS cannot tell that
 * afterwards, and Spring opens a session without a callback. So this takes the place of the
 * thread's map of resources, in which Spring looks the session up for every operation.
 */
@SuppressWarnings("serial")
final class JmsUses extends HashMap<Object, Object> {

  enum Use {
    SEND,
    /** Includes code that is handed the session itself. */
    RECEIVE
  }

  private static final String JMS = "org.springframework.jms.";
  private static final String HOLDER = JMS + "connection.JmsResourceHolder";
  private static final ThreadLocal<Map<Object, Object>> RESOURCES = springsResources();

  private final Map<Object, Set<Use>> byHolder = new WeakHashMap<>();

  private JmsUses(Map<Object, Object> resources) {
    super(resources);
  }

  /** Observes this thread until the result is run. */
  static Runnable observe() {
    if (!(RESOURCES.get() instanceof JmsUses)) {
      RESOURCES.set(new JmsUses(TransactionSynchronizationManager.getResourceMap()));
    }
    Object key = new Object(); // Spring discards the map when it is empty
    TransactionSynchronizationManager.bindResource(key, key);
    return () -> TransactionSynchronizationManager.unbindResourceIfPossible(key);
  }

  /** Returns the uses of a {@code JmsResourceHolder} of this thread. */
  static Set<Use> of(Object holder) {
    return RESOURCES.get() instanceof JmsUses uses
        ? uses.byHolder.getOrDefault(holder, Set.of())
        : Set.of();
  }

  @Override
  public Object get(Object key) {
    Object resource = super.get(key);
    note(resource);
    return resource;
  }

  @Override
  public Object put(Object key, Object resource) {
    note(resource);
    return super.put(key, resource);
  }

  private void note(Object resource) {
    if (resource == null || !resource.getClass().getName().equals(HOLDER)) {
      return;
    }
    List<StackFrame> calls =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(all -> all.filter(call -> call.getClassName().startsWith(JMS)).toList());
    if (has(calls, "doGetTransactionalSession") && !has(calls, "browseSelected")) {
      boolean sends =
          has(calls, "send")
              || calls.stream().anyMatch(call -> call.getDescriptor().contains("ProducerCallback"));
      byHolder
          .computeIfAbsent(resource, holder -> EnumSet.noneOf(Use.class))
          .add(sends && !has(calls, "receiveSelected") ? Use.SEND : Use.RECEIVE);
    }
  }

  private static boolean has(List<StackFrame> calls, String method) {
    return calls.stream().anyMatch(call -> call.getMethodName().equals(method));
  }

  @SuppressWarnings("unchecked")
  private static ThreadLocal<Map<Object, Object>> springsResources() {
    Field field = ReflectionUtils.findField(TransactionSynchronizationManager.class, "resources");
    ReflectionUtils.makeAccessible(Objects.requireNonNull(field, "Spring's field 'resources'"));
    return (ThreadLocal<Map<Object, Object>>) ReflectionUtils.getField(field, null);
  }
}
