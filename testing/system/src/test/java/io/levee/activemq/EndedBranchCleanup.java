package io.levee.activemq;

import java.lang.reflect.Field;
import java.util.Map;
import org.apache.activemq.TransactionContext;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * ActiveMQ's client keeps each ended XA branch in a static map until its outcome. A later class
 * that completes a branch with the same XID would run the callbacks of a closed connection.
 */
public final class EndedBranchCleanup implements AfterAllCallback {

  @Override
  public void afterAll(ExtensionContext context) throws ReflectiveOperationException {
    Field field = TransactionContext.class.getDeclaredField("ENDED_XA_TRANSACTION_CONTEXTS");
    field.setAccessible(true);
    Map<?, ?> ended = (Map<?, ?>) field.get(null);
    synchronized (ended) {
      ended.clear();
    }
  }
}
