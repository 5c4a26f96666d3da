package io.levee.narayana;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.arjuna.objectstore.ObjectStoreAPI;
import com.arjuna.ats.arjuna.objectstore.StateStatus;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.ats.arjuna.state.OutputObjectState;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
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
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The log directory of one instance. Narayana has one object store, and its recovery classes keep
 * the first that they see in static fields. So they get a proxy that finds each transaction's log.
 */
final class TransactionLog {

  private static final ObjectStoreAPI PROXY =
      (ObjectStoreAPI)
          Proxy.newProxyInstance(
              ObjectStoreAPI.class.getClassLoader(),
              new Class<?>[] {ObjectStoreAPI.class},
              (proxy, method, arguments) -> forward(method, arguments));

  /** The names of Narayana's object stores. The one for transactions has none. */
  static final List<String> OBJECT_STORES = Arrays.asList(null, "communicationStore", "stateStore");

  private static final List<TransactionLog> OPEN = new CopyOnWriteArrayList<>();

  /** The oldest open log, or the last that was closed. */
  private static volatile TransactionLog fallback;

  private final ObjectStoreAPI store;
  private final Path root;

  private TransactionLog(Path directory) {
    root = directory;
    configure(directory);
    String type =
        BeanPopulator.getDefaultInstance(ObjectStoreEnvironmentBean.class).getObjectStoreType();
    store =
        Objects.requireNonNull(
            ClassloadingUtility.loadAndInstantiateClass(ObjectStoreAPI.class, type, null, true),
            () -> "Narayana cannot create its object store " + type);
    store.start();
  }

  private static void configure(Path directory) {
    // Set all three object stores, or Narayana writes some files to the working directory.
    for (String store : OBJECT_STORES) {
      BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
          .setObjectStoreDir(directory.toString());
    }
  }

  /** Where Narayana's default object store keeps its entries. It creates that at its start. */
  static Path entries(Path directory) {
    String root =
        BeanPopulator.getDefaultInstance(ObjectStoreEnvironmentBean.class).getLocalOSRoot();
    return directory.resolve(
        "ShadowNoFileLockStore/" + (root == null || root.isEmpty() ? "defaultStore" : root));
  }

  static synchronized TransactionLog open(Path directory) {
    if (OPEN.isEmpty()) {
      StoreManager.shutdown(); // in case a transaction ran since the last close
    }
    TransactionLog log = new TransactionLog(directory);
    OPEN.add(log);
    chooseFallback();
    if (OPEN.size() == 1) {
      var _ = new StoreManager(PROXY, null, null); // the constructor sets the static fields
    }
    return log;
  }

  void close() {
    synchronized (TransactionLog.class) {
      OPEN.remove(this);
      if (OPEN.isEmpty()) {
        StoreManager.shutdown();
      } else {
        chooseFallback();
        store.stop();
      }
    }
  }

  private static void chooseFallback() {
    fallback = OPEN.get(0);
    configure(fallback.root);
  }

  ObjectStoreAPI store() {
    return store;
  }

  private static TransactionLog of(Object[] arguments) throws ObjectStoreException {
    if (arguments != null
        && arguments.length > 1
        && arguments[0] instanceof Uid id
        && arguments[1] instanceof String type) {
      if (TransactionImple.getTransaction(id) instanceof NodeTransaction running) {
        return running.runtime.log();
      }
      for (TransactionLog log : OPEN) {
        if (log.store.currentState(id, type) != StateStatus.OS_UNKNOWN) {
          return log;
        }
      }
    }
    return fallback;
  }

  private static Object forward(Method method, Object[] arguments) throws Throwable {
    TransactionLog log = of(arguments);
    if (method.getName().equals("write_committed")
        && log.replace(
            (Uid) arguments[0], (String) arguments[1], (OutputObjectState) arguments[2])) {
      return true;
    }
    try {
      return method.invoke(log.store, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /**
   * Replaces an entry atomically, and returns false if there is none. Narayana truncates it first,
   * so a kill or a full disk would lose a commit decision that a branch still awaits.
   */
  private boolean replace(Uid id, String type, OutputObjectState state)
      throws ObjectStoreException {
    Path entry = Path.of(entries(root).toString(), type, id.fileStringForm());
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
