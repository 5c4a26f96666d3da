package io.levee.faults.spring;

import io.levee.spring.store.QueueTemplate;
import java.time.Duration;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Runs inside the example for the {@link Backlog}, because the example delays no job itself. */
@RestController
final class DelayedOrders {

  record Request(long first, int count, long seconds) {}

  private final QueueTemplate queues;
  private final TransactionTemplate transactions;

  DelayedOrders(QueueTemplate queues, TransactionTemplate transactions) {
    this.queues = queues;
    this.transactions = transactions;
  }

  @PostMapping("/delayed")
  public void enqueue(@RequestBody Request request) {
    transactions.executeWithoutResult(status -> {
      for (long id = request.first(); id < request.first() + request.count(); id++) {
        queues.enqueueAfter("orders", id, Duration.ofSeconds(request.seconds()));
      }
    });
  }
}
