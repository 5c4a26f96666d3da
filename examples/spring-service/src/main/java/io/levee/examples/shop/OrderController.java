package io.levee.examples.shop;

import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.TransactionException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP interface. */
@RestController
class OrderController {
  record OrderRequest(long id, long product, int quantity) {}

  private final OrderService orders;

  OrderController(OrderService orders) {
    this.orders = orders;
  }

  @PostMapping("/orders")
  void place(@RequestBody OrderRequest order) {
    orders.place(order.id(), order.product(), order.quantity());
  }

  @ExceptionHandler(DataIntegrityViolationException.class)
  @ResponseStatus(HttpStatus.CONFLICT)
  String duplicate() {
    return "An order with this id exists.\n";
  }

  /** Spring MVC would take the database's lost connection for the client's, and answer 200. */
  @ExceptionHandler(TransactionException.class)
  @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
  String unavailable() {
    return "The database is unavailable. Repeat the order with the same id.\n";
  }
}
