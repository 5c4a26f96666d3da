package io.levee.examples.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.TableGenerator;

/** A booking with an id from a table, which Hibernate updates in a transaction of its own. */
@Entity
class Parcel {
  @Id
  @GeneratedValue(strategy = GenerationType.TABLE)
  @TableGenerator(table = "parcel_ids", allocationSize = 1)
  Long id;

  long orderId;

  protected Parcel() {}

  Parcel(long orderId) {
    this.orderId = orderId;
  }
}
