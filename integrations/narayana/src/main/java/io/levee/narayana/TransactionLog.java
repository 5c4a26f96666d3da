package io.levee.narayana;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.objectstore.ObjectStoreAPI;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.common.internal.util.ClassloadingUtility;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Points Narayana at a log directory. Its recovery classes keep the first object store that they
 * see in static fields, and would go on reading that directory after a restart with another one. So
 * they are given a proxy for the current store.
 */
final class TransactionLog {

  private static final ObjectStoreAPI PROXY =
      (ObjectStoreAPI)
          Proxy.newProxyInstance(
              ObjectStoreAPI.class.getClassLoader(),
              new Class<?>[] {ObjectStoreAPI.class},
              (proxy, method, arguments) -> forward(method, arguments));

  private static volatile ObjectStoreAPI current;

  private TransactionLog() {}

  static void open(Path directory) {
    // Set all three object stores, or Narayana writes some files to the working directory.
    for (String store : new String[] {null, "communicationStore", "stateStore"}) {
      BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
          .setObjectStoreDir(directory.toString());
    }
    StoreManager.shutdown(); // in case a transaction ran since the last close
    String type =
        BeanPopulator.getDefaultInstance(ObjectStoreEnvironmentBean.class).getObjectStoreType();
    current =
        Objects.requireNonNull(
            ClassloadingUtility.loadAndInstantiateClass(ObjectStoreAPI.class, type, null, true),
            () -> "Narayana cannot create its object store " + type);
    current.start();
    var unused = new StoreManager(PROXY, null, null); // the constructor sets the static fields
  }

  static void close() {
    StoreManager.shutdown();
  }

  private static Object forward(Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(current, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
