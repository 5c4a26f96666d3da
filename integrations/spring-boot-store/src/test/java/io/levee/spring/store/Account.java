package io.levee.spring.store;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.UniqueConstraint;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.List;

@Entity
@Table(uniqueConstraints = @UniqueConstraint(name = "ONE_PER_OWNER", columnNames = "owner"))
class Account {
  @Id long id;
  @Version long version;
  String owner;
  int balance;
  @ElementCollection List<String> notes = new ArrayList<>();

  Account() {}

  Account(long id, String owner) {
    this.id = id;
    this.owner = owner;
  }
}
