package io.levee.narayana;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.RecoveryEnvironmentBean;
import com.arjuna.ats.arjuna.coordinator.TransactionReaper;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.jta.common.JTAEnvironmentBean;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Refuses to start on a Narayana that the application has configured or used, because a process has
 * only one. The check changes nothing, and must not load {@code TxControl}, which would fix the
 * node identifier. The caller holds the lock of {@link NarayanaRuntime}.
 */
final class OwnershipCheck {

  /** What the {@code jbossts-properties.xml} in Narayana's jar has in place of real values. */
  private static final List<Object> PLACEHOLDERS =
      List.of("1", List.of("1"), "PutObjectStoreDirHere");

  private static final String NARAYANA_PACKAGE = "com.arjuna.";

  private static Map<String, Object> own; // null before the first start

  private OwnershipCheck() {}

  /** {@code running} is whether another instance is running. */
  static void require(boolean running) {
    List<String> signs = new ArrayList<>();
    Map<String, Object> unset =
        settings(
            new CoreEnvironmentBean(),
            name -> new ObjectStoreEnvironmentBean(),
            new JTAEnvironmentBean(),
            new RecoveryEnvironmentBean());
    current()
        .forEach((name, value) -> {
          boolean expected =
              own != null
                  ? Objects.equals(value, own.get(name))
                  : value == null || value.equals(unset.get(name)) || PLACEHOLDERS.contains(value);
          if (!expected) {
            signs.add(name + " is " + value);
          }
        });
    if (!running && isSet(RecoveryManager.class, "_recoveryManager")) {
      signs.add("its recovery manager is running");
    }
    if (own == null && wasUsed()) {
      signs.add("it has already been used");
    }
    if (!signs.isEmpty()) {
      throw new IllegalStateException(
          ("This application has a Narayana of its own: %s. levee-narayana would take over its node"
                  + " identifier, log and recovery, so it does not start. Register the store with"
                  + " that Narayana instead, through io.levee.dtx.narayana in levee-dtx. If only"
                  + " Levee needs Narayana, remove those settings from the code, the system"
                  + " properties and jbossts-properties.xml, and start levee-narayana before any"
                  + " other use of Narayana.")
              .formatted(String.join("; ", signs)));
    }
  }

  /** Call it after each change, so that a later start can tell Levee's settings from others. */
  static void recordOwnSettings() {
    own = current();
  }

  private static Map<String, Object> current() {
    return settings(
        BeanPopulator.getDefaultInstance(CoreEnvironmentBean.class),
        name -> BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, name),
        BeanPopulator.getDefaultInstance(JTAEnvironmentBean.class),
        BeanPopulator.getDefaultInstance(RecoveryEnvironmentBean.class));
  }

  /** Returns the settings of identity, log and recovery. Others, such as timeouts, only tune. */
  private static Map<String, Object> settings(
      CoreEnvironmentBean core,
      Function<String, ObjectStoreEnvironmentBean> stores,
      JTAEnvironmentBean jta,
      RecoveryEnvironmentBean recovery) {
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("CoreEnvironmentBean.nodeIdentifier", core.getNodeIdentifier());
    for (String name : TransactionLog.OBJECT_STORES) {
      ObjectStoreEnvironmentBean store = stores.apply(name);
      String prefix = "ObjectStoreEnvironmentBean." + (name == null ? "" : name + ".");
      settings.put(prefix + "objectStoreDir", store.getObjectStoreDir());
      settings.put(prefix + "objectStoreType", store.getObjectStoreType());
    }
    settings.put("JTAEnvironmentBean.xaRecoveryNodes", jta.getXaRecoveryNodes());
    settings.put(
        "JTAEnvironmentBean.xaResourceRecoveryClassNames", jta.getXaResourceRecoveryClassNames());
    settings.put(
        "JTAEnvironmentBean.xaResourceOrphanFilterClassNames",
        custom(jta.getXaResourceOrphanFilterClassNames()));
    settings.put(
        "JTAEnvironmentBean.xaResourceRecordWrappingPluginClassName",
        jta.getXaResourceRecordWrappingPluginClassName());
    settings.put(
        "RecoveryEnvironmentBean.recoveryModuleClassNames",
        custom(recovery.getRecoveryModuleClassNames()));
    settings.put("RecoveryEnvironmentBean.recoveryListener", recovery.isRecoveryListener());
    return settings;
  }

  private static List<String> custom(List<String> classNames) {
    return classNames.stream().filter(name -> !name.startsWith(NARAYANA_PACKAGE)).toList();
  }

  private static boolean wasUsed() {
    return isSet(TransactionReaper.class, "_theReaper")
        || Stream.of("actionStore", "stateStore", "communicationStore")
            .anyMatch(store -> isSet(StoreManager.class, store));
  }

  /** Narayana's getters would start what they return. */
  private static boolean isSet(Class<?> type, String staticField) {
    try {
      Field field = type.getDeclaredField(staticField);
      field.setAccessible(true);
      return field.get(null) != null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "This Narayana has no %s.%s. Use the version that levee-narayana depends on."
              .formatted(type.getSimpleName(), staticField),
          e);
    }
  }
}
