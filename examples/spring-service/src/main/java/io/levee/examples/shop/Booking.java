package io.levee.examples.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** The record that an order was taken from the stock. */
@Entity
@Table(name = "bookings")
class Booking {
  @Id
  @GeneratedValue(strategy = GenerationType.IDENTITY)
  private Long id;

  private long orderId;

  protected Booking() {}

  Booking(long orderId) {
    this.orderId = orderId;
  }
}
