package io.levee.narayana;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.arjuna.objectstore.ObjectStoreAPI;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.ats.arjuna.state.OutputObjectState;
import com.arjuna.common.internal.util.ClassloadingUtility;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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

  /** Where Narayana's default object store keeps its entries. */
  private static final String ENTRIES = "ShadowNoFileLockStore/defaultStore";

  private static volatile ObjectStoreAPI current;
  private static volatile Path root;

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
    root = directory;
    current.start();
    var unused = new StoreManager(PROXY, null, null); // the constructor sets the static fields
  }

  static void close() {
    StoreManager.shutdown();
  }

  private static Object forward(Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("write_committed")
        && replace((Uid) arguments[0], (String) arguments[1], (OutputObjectState) arguments[2])) {
      return true;
    }
    try {
      return method.invoke(current, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /**
   * Replaces an entry atomically, and returns false if there is none. Narayana truncates it first,
   * so a kill or a full disk would lose a commit decision that a branch still awaits.
   */
  private static boolean replace(Uid id, String type, OutputObjectState state)
      throws ObjectStoreException {
    Path entry = root.resolve(ENTRIES + "/" + type + "/" + id.fileStringForm());
    if (!entry.toFile().exists()) {
      return false;
    }
    Path next = root.resolve(id.fileStringForm() + ".new");
    try {
      try (FileOutputStream out = new FileOutputStream(next.toFile())) { // survives an interrupt
        out.write(state.buffer(), 0, state.length());
        out.getFD().sync();
      }
      Files.move(next, entry, StandardCopyOption.ATOMIC_MOVE);
      return true;
    } catch (IOException e) {
      throw new ObjectStoreException("Cannot update " + entry + ", which stays as it was", e);
    }
  }
}
