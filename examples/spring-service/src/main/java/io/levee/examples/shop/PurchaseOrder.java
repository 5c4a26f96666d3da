package io.levee.examples.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** An order. The client chooses its id, so a repeated request cannot order twice. */
@Entity
@Table(name = "orders")
class PurchaseOrder {
  @Id private long id;
  private long product;
  private int quantity;

  protected PurchaseOrder() {}

  PurchaseOrder(long id, long product, int quantity) {
    this.id = id;
    this.product = product;
    this.quantity = quantity;
  }

  long product() {
    return product;
  }

  int quantity() {
    return quantity;
  }
}
