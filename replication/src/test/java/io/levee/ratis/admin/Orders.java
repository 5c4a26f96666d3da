package io.levee.ratis.admin;

import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.ErrorCodes.assertCode;

import io.levee.ratis.TestReplicas;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreException.Code;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** One queue to write to, and the assertion that the admin tests share. */
final class Orders {

  private static final Destination QUEUE = Destination.queue("orders");

  private Orders() {}

  static void send(MessageStore store, String header, int bodyBytes) {
    store.declare(QUEUE);
    put(store, QUEUE, Message.of(Bytes.utf8(header), Bytes.utf8("x".repeat(bodyBytes))));
  }

  static void send(TestReplicas cluster, String header) {
    send(cluster.awaitLeader().leadership().store(), header, 10);
  }

  static List<String> headers(MessageStore store) {
    return store.browse(QUEUE, PageRequest.first(10_000)).items().stream()
        .map(message -> message.header().toUtf8())
        .toList();
  }

  static List<String> headers(TestReplicas cluster) {
    return headers(cluster.awaitLeader().leadership().store());
  }

  static void assertFails(Code code, ThrowingCallable call, String... words) {
    assertCode(code, call).hasMessageContainingAll(words);
  }
}
