package io.levee.examples.shop;

import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityNotFoundException;
import jakarta.persistence.LockModeType;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Places orders, and books them in the background. */
@Service
class OrderService {
  private final EntityManager entities;
  private final QueueTemplate queues;

  OrderService(EntityManager entities, QueueTemplate queues) {
    this.entities = entities;
    this.queues = queues;
  }

  @Transactional // commits the row and the job, or neither
  public void place(long id, long product, int quantity) {
    entities.persist(new PurchaseOrder(id, product, quantity));
    queues.enqueue("orders", id);
  }

  @QueueListener(value = "orders", concurrency = 4) // commits the rows and removes the job
  public void book(long id) {
    PurchaseOrder order = findOrder(id);
    entities.persist(new Booking(id));
    lockStock(order.product()).take(order.quantity());
  }

  private PurchaseOrder findOrder(long id) {
    PurchaseOrder order = entities.find(PurchaseOrder.class, id);
    if (order == null) {
      throw new EntityNotFoundException("There is no order " + id);
    }
    return order;
  }

  private Stock lockStock(long product) {
    Stock stock = entities.find(Stock.class, product, LockModeType.PESSIMISTIC_WRITE);
    if (stock == null) {
      throw new EntityNotFoundException("There is no product " + product);
    }
    return stock;
  }
}
