package io.levee.examples.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.Version;

/** A booking with a version, and an id from a sequence. */
@Entity
class Invoice {
  @Id
  @GeneratedValue(strategy = GenerationType.SEQUENCE)
  @SequenceGenerator(sequenceName = "invoice_ids", allocationSize = 1)
  Long id;

  @Version int version;
  long orderId;

  protected Invoice() {}

  Invoice(long orderId) {
    this.orderId = orderId;
  }
}
