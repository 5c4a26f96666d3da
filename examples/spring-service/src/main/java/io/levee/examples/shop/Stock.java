package io.levee.examples.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** How much of a product is left. */
@Entity
class Stock {
  @Id private long product;
  private long quantity;

  protected Stock() {}

  void take(int amount) {
    quantity -= amount;
  }
}
