package io.levee.narayana.jpa;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.UniqueConstraint;
import jakarta.persistence.Version;

@Entity
@Table(uniqueConstraints = @UniqueConstraint(name = "ONE_PER_OWNER", columnNames = "owner"))
class Account {
  @Id long id;
  @Version long version;
  String owner;
  int balance;

  Account() {}

  Account(long id, String owner) {
    this.id = id;
    this.owner = owner;
  }
}
