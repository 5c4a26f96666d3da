package io.levee.examples;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;

/**
 * The program with a database that kills the process when the transaction manager makes a certain
 * call.
 */
final class HaltedBookOrders {

  static final int HALTED = 17;

  private HaltedBookOrders() {}

  /**
   * The directory, the method of the database's {@link XAResource}, and one order. With {@code
   * after METHOD}, the call takes effect first.
   */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    XADataSource database = haltingAt(args[1], XADataSource.class, BookOrders.database(directory));
    BookOrders.run(directory, database, List.of(args[2]));
  }

  /** {@code real}, and what it hands out, up to the call of {@code method}. */
  static <T> T haltingAt(String method, Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, called, args) -> {
              if (type == XAResource.class && called.getName().equals(method)) {
                Runtime.getRuntime().halt(HALTED);
              }
              try {
                Object answer = called.invoke(real, args);
                if (type == XAResource.class && method.equals("after " + called.getName())) {
                  Runtime.getRuntime().halt(HALTED);
                }
                return switch (called.getName()) {
                  case "getXAConnection" ->
                      haltingAt(method, XAConnection.class, (XAConnection) answer);
                  case "getXAResource" -> haltingAt(method, XAResource.class, (XAResource) answer);
                  default -> answer;
                };
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
